/// Shared by all RPCs: interceptors, access to the log, paging, size limits and error statuses.
@NullMarked
package io.fci.api.call;

import org.jspecify.annotations.NullMarked;
