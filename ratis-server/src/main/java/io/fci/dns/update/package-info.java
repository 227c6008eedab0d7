/// Tells another name server where instances are (RFC 2136), for sites that have one and do not want to delegate.
///
/// Promise: an owner that is over never overwrites what a later one published, and nothing is touched that this cluster did not
/// put there: beside each name stands a marker with the cluster, the group and the epoch, and every update is made only if
/// the marker is as it was read. No group waits for a name server and none fails because of one. Deliberately absent: answers
/// to queries, which are the nodes' own.
@NullMarked
package io.fci.dns.update;

import org.jspecify.annotations.NullMarked;
