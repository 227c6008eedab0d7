/// The driver for servers that are controlled by verbs: those of a driver program, or the built-in ones for Redis.
@NullMarked
package io.fci.copy.program;

import org.jspecify.annotations.NullMarked;
