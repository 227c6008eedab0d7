/// Asks the other nodes at which machine they see the addresses of this one, and tells the network again until they agree.
///
/// Promise: bounded in messages and time, and never in the way of a takeover: nothing waits for it. Deliberately absent:
/// consequences. Whoever sees an address elsewhere may be wrong; what it says is put on record.
///
/// ## Probes in advance
///
/// While a failed owner's lease expires, each voter that may take over probes that owner's addresses (`EarlyProbes`).
/// It skips addresses for which it has no interface, stops if the first probe is answered or fails, and discards the
/// results if a second node fails. An address without a result from the last second gets the usual check.
@NullMarked
package io.fci.network.arp;

import org.jspecify.annotations.NullMarked;
