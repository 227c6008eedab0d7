/// Who is connected to the addresses of groups: each node tells the others about its own, so that the next owner of a group can
/// make the clients of the last one notice. Also whether this node still reaches the networks that clients are in.
///
/// Promise: bounded in memory, messages and time, and never in the way of a takeover: who has heard nothing tells nobody, and
/// those clients wait for their own timers. Deliberately absent: the log; what is a second old is good enough here.
@NullMarked
package io.fci.network.connections;

import org.jspecify.annotations.NullMarked;
