package io.fci.guard.lease;

import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.HandsRequest;
import java.util.Map;
import java.util.UUID;

/// What becomes of the incarnation that the log gave this node, when a daemon offers it to the guard.
sealed interface Adoption {
    /// Its lease is asked for from now on.
    record Begins() implements Adoption {}

    /// It is renewed already, and was offered again because the answer came late, or by the next daemon: a no would be taken for "never",
    /// and the log be told so.
    record Goes() implements Adoption {}

    record Refused(HandsAnswer answer) implements Adoption {}

    /// Whether this guard could hold another incarnation.
    enum Readiness {
        READY, TEARING_DOWN, STOPPING
    }

    /// @param guard this one
    static Adoption of(HandsRequest.Adopt request, UUID guard, Holder holder, Readiness readiness) {
        if (!request.guard().equals(guard)) {
            return refused("it was proposed for guard " + request.guard() + ", and this is " + guard, request);
        }
        if (holder.renewing() && holder.incarnation() == request.incarnation()) {
            return new Goes();
        }
        return switch (readiness) {
            case STOPPING -> refused("the guard is stopping", request);
            case TEARING_DOWN -> refused("the previous incarnation is still being torn down", request);
            case READY -> holder.mayAdopt(request.incarnation())
                    ? new Begins()
                    : refused("incarnation " + holder.incarnation() + " is "
                            + (holder.renewing() ? "alive" : "already ended"), request);
        };
    }

    /// To a daemon that commands no longer.
    static HandsAnswer superseded(HandsRequest.Adopt request) {
        return answer(HandsReason.SUPERSEDED, "a newer daemon is connected to the guard", request);
    }

    private static Adoption refused(String why, HandsRequest.Adopt request) {
        return new Refused(answer(HandsReason.NOT_ADOPTED, why, request));
    }

    private static HandsAnswer answer(HandsReason reason, String why, HandsRequest.Adopt request) {
        return new HandsAnswer.Refused(reason, "incarnation " + request.incarnation() + " is not adopted: " + why,
                Map.of("incarnation", Long.toString(request.incarnation())));
    }
}
