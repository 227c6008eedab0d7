package io.fci.guard.protocol;

import java.util.Optional;

/// What a daemon sends to its guard. Any message counts as a sign of life; [Heartbeat] is for when there is no other.
public sealed interface ToGuard {
    /// The first message of a connection. From here on this connection, and no older one, may command.
    record Hello(int version, long pid) implements ToGuard {}

    record Heartbeat() implements ToGuard {}

    /// What the log says of the nodes now.
    record View(GuardRoster roster) implements ToGuard {}

    /// Ask every acceptor to attest that (node, incarnation) is silent.
    record Ask(String node, long incarnation) implements ToGuard {
        public Ask {
            NameShape.check("node", node);
        }
    }

    /// A resource is online, and this is what the next daemon needs to go on with it; or it is not any more. Whatever the guard does to
    /// stop it makes it forget that, too.
    record Keep(Claim claim, String resource, Optional<String> memo) implements ToGuard {
        public Keep {
            NameShape.check("resource", resource);
        }
    }

    /// The answer to [ToDaemon.ShutDown]: nothing runs here any more, and nobody needs this node.
    record Emptied() implements ToGuard {}

    /// Ends the incarnation at once, and kills whatever still runs.
    record GiveUp(LeaseLossReason reason, String why) implements ToGuard {}

    /// This daemon cannot manage the groups, and a new one could not either. They keep running until the leader asks for
    /// them, this daemon sends [Available], or a new daemon takes over.
    record Unavailable(LeaseLossReason reason, String why) implements ToGuard {}

    record Available() implements ToGuard {}

    /// Answers [ToDaemon.Parked]: a linearizable read after that request has shown the incarnation as current.
    record Unpark(long incarnation, long requestedNanos) implements ToGuard {}

    /// Asks the guard of a node without a working daemon to stop a group gracefully; see [ToDaemon.Released].
    record HandOver(String node, Claim group) implements ToGuard {
        public HandOver {
            NameShape.check("node", node);
        }
    }

    record Request(long id, HandsRequest request) implements ToGuard {}
}
