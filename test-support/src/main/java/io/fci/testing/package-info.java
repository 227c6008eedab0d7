/// Support for the tests of every module: timeouts, replay commands, and the record of a resumable run.
@NullMarked
package io.fci.testing;

import org.jspecify.annotations.NullMarked;
