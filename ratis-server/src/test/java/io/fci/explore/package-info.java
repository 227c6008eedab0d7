/// The protocol of ownership as an executable specification: every interleaving of a small cluster, tried out.
///
/// Promise: what is explored is the product's own code, the guard's [io.fci.guard.lease.Holder] and
/// [io.fci.guard.lease.Acceptor] and the log's [io.fci.core.Cluster]; only the network, the clocks, the machines and the
/// wiring between them are modelled. In a scope every reachable state is visited, so "no counter-example" is a proof for
/// that scope. Each [Rule] can be left out of the wiring, and then two owners are found: that is how we know it can see.
///
/// Deliberately absent: consensus (any node may commit anything whose evidence exists, at any later time, which is more
/// than Raft allows), resources, real time, and whether anything ever gets better: only what must never happen.
///
/// The model includes these faults:
///
/// - Messages are lost, duplicated, delayed and reordered, and each node applies the log arbitrarily late.
/// - Any node can commit any entry whose evidence exists, at any later time.
/// - A daemon can pause between a check and the action that depends on it.
/// - Nodes crash and lose their memory, and clocks gain or lose a tick.
/// - A guard reacts as late as M allows.
///
/// Three invariants hold in every state: no two machines run the group, nothing runs under an incarnation that the log
/// has declared over, and epochs only increase. The exception is a machine that was frozen together with its clock,
/// until it gets a reply from an acceptor whose clock it has seen before.
///
/// `io.fci.explore.Rule` lists 29 rules. With any one of them disabled, the search finds and prints the shortest path
/// to split-brain.
///
/// Ticks are coarse, so a case such as "D' is one tick too short" checks the rule and not the exact milliseconds.
/// `TwoClocksPropertyTest` checks the real values with two clocks that run at different rates.
@NullMarked
package io.fci.explore;

import org.jspecify.annotations.NullMarked;
