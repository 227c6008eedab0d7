/// Access control: who a caller is, which methods it may call, and which parts of a response it may see.
///
/// Every call passes [io.fci.api.access.AccessControl]. Handlers do not redact; responses are filtered on their way out.
@NullMarked
package io.fci.api.access;

import org.jspecify.annotations.NullMarked;
