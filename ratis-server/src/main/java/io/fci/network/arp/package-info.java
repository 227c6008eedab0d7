/// Asks the other nodes at which machine they see the addresses of this one, and tells the network again until they agree.
///
/// Promise: bounded in messages and time, and never in the way of a takeover: nothing waits for it. Deliberately absent:
/// consequences. Whoever sees an address elsewhere may be wrong; what it says is put on record.
@NullMarked
package io.fci.network.arp;

import org.jspecify.annotations.NullMarked;
