/// Network names: the built-in authoritative server, and dynamic updates of an external one.
@NullMarked
package io.fci.dns;

import org.jspecify.annotations.NullMarked;
