/// The guard's log: levels, the line format, and the thread that writes to stderr.
package io.fci.guard.log;
