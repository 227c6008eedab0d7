/// What makes a datagram of the lease plane a member's: keys, lives, sequence numbers.
///
/// Promise: what comes out of [Members#open] was sealed by a member of this cluster, under the name that the caller says it
/// came from, for this life of this guard, and comes out once. Nothing is answered to anybody who cannot show the key.
///
/// Pure but for the random numbers of a life and the clock it is given: bytes come in and go out, sockets are the caller's.
///
/// Whoever has the cluster key can speak in any member's name. A secret from [GuardKey#agree] is known to two guards only.
///
/// Deliberately absent: forward secrecy. The plane carries nothing that is secret an hour later.
///
/// ## Lease traffic uses per-process session keys
///
/// Each guard process picks a random 16-byte ID, and guards exchange these IDs in a handshake. Datagrams are encrypted
/// and authenticated (AES-256-GCM) with a separate key for each direction and pair of IDs. Recorded traffic is thus
/// invalid for any later process, and the replay window starts with the key. Sequence numbers serve as nonces and are
/// never reset while an ID is in use. The guard counts datagrams that fail authentication and does not reply to them.
///
/// - Rejected: a key from the sender's ID alone. A restarted guard would accept replayed renewals of a dead machine.
/// - Rejected: a replay window on disk. Leases would wait for the disk.
/// - Rejected: certificates or DTLS. The handshake would stall the guard, and its retransmission timers start at 1 s.
/// - Rejected: timestamps. The wall clock must not affect safety.
///
/// ## Guards have their own keys
///
/// Each guard has an X25519 key, and the log lists the public keys. Two guards seal their datagrams with a secret that
/// only they can compute, so a removed node cannot speak for a member. Every new key or address starts a session with a
/// fresh random ID.
package io.fci.guard.crypto;
