/// The files of `fci report`. Each node writes its own and removes the secrets before they leave it. The contacted
/// node fetches those of the others, for which the command asks eight at a time.
@NullMarked
package io.fci.api.report;

import org.jspecify.annotations.NullMarked;
