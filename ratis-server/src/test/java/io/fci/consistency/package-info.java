/// Runs generated client programs and faults against three real nodes, and checks the recorded history.
///
/// The model and the checkers use no product code.
///
/// `ConsistencyTest` checks the promises of the API under faults. It runs three Raft nodes with their API servers in
/// one JVM on loopback, without root, and calls them through the Java client. jqwik generates a program for each of six
/// concurrent clients, and a fault schedule.
///
/// - **Calls** on four reused names: create, update, masked label update, rename, delete, get, list, and repeats of
///   earlier request IDs. Writes carry a fresh etag, an old one, or none. The first attempt of some writes arrives
///   several calls late, after the caller has repeated it.
/// - **Faults**, all of them in every run: kill and restart a follower, the leader or all nodes; partition or pause a
///   follower or the leader; stall a follower's state machine; lose responses; make a follower install a snapshot.
///
/// A run prints how often each fault and outcome occurred, and fails if a required one is missing.
///
/// ## What is checked
///
/// - Linearizability per group. Check: A bounded search finds an order of the calls that a sequential model explains.
///   Names that a rename links are searched together. Reaching the bound is a failure.
/// - Errors. Check: After `MaybeDoneException` a write may apply at any later time, or never. After `NotDoneException`
///   or a rejection, that call never applies it.
/// - Final answers. Check: If a client repeats a write after its own `MaybeDoneException` and is rejected, no attempt
///   with that ID ever applies.
/// - Etags. Check: An etag matches only the version that it was read from, never a re-created group.
/// - Exactly once. Check: A request ID applies at most once, and each repeat gets the first revision and etag.
/// - Watches and the cache. Check: Revisions never fall, and no change arrives twice. Each reconstructed state,
///   including the last, agrees with the writes and with every read of that revision. This holds with a label selector
///   too.
///
/// `HistoryCheckerTest` gives the checker small correct and faulty histories. `ScriptedHistoriesTest` shows that it
/// rejects a `CONSISTENCY_LOCAL` read from a partitioned node.
///
/// `UnsettledNodeTest` sends every RPC to a node that is booting, cut off or catching up. A new RPC needs a row in
/// `unsettled-calls.txt`. `UnsettledClusterIT` does the same for resolvers, commands and HTTP on real daemons.
///
/// ## Run and replay
///
/// ```sh
/// ./scripts/dev consistency                # one fixed seed, as in CI
/// ./scripts/dev consistency --minutes 10   # fresh seeds
/// ./scripts/dev consistency --seed 42      # one seed; with minutes, the first seed
/// ```
///
/// A failure prints the seed, the replay command, the call that no order explains with the writes around it, and the
/// times of the faults. `r7#2{tier=gold}` stands for generation 2 of a group whose description request `r7` wrote.
///
/// A seed fixes the programs and the fault schedule, but not thread timing. A replay may therefore pass, and failures
/// are not shrunk.
///
/// ## Not covered
///
/// - Online groups, ownership and leases. The simulator and the safety suite cover those.
/// - Loss of unsynced data: a kill breaks the node's connections and then closes its log.
/// - A frozen process: a pause stops the node's traffic and state machine, but its timers keep running.
/// - One-way partitions, TLS, mixed releases, lists of several pages, and request IDs that the cluster has forgotten.
package io.fci.consistency;
