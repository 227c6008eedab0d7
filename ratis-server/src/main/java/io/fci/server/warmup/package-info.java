/// A group's moves played in memory, so that the first real one finds a program that has done it before.
@NullMarked
package io.fci.server.warmup;

import org.jspecify.annotations.NullMarked;
