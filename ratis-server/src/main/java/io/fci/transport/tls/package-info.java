/// Who this node is on its encrypted connections, and who the others are: certificates, read again when their files are renewed,
/// and words for what is wrong with them or soon will be.
///
/// Promise: a file that cannot be used never replaces what is in use. Deliberately absent: the making of certificates, and who may do
/// what with one, beyond being a node.
@NullMarked
package io.fci.transport.tls;

import org.jspecify.annotations.NullMarked;
