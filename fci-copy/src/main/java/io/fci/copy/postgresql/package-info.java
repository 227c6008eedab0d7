/// The driver for PostgreSQL. It erases a directory only if that is a copy of the group, and only to replace it from
/// the present primary.
@NullMarked
package io.fci.copy.postgresql;

import org.jspecify.annotations.NullMarked;
