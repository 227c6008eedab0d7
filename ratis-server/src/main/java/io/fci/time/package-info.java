/// What the daemon takes from the machine that is no effect: time, statistics of durations, and the task runner.
/// Deliberately absent: everything else.
@NullMarked
package io.fci.time;

import org.jspecify.annotations.NullMarked;
