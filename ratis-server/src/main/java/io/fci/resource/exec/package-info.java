/// Runs agents, which are other people's programs, and reads what they say of themselves.
///
/// Promise: every run ends in bounded time and output, with everything it started. Deliberately absent: which agent is run, and
/// what follows from what it says.
@NullMarked
package io.fci.resource.exec;

import org.jspecify.annotations.NullMarked;
