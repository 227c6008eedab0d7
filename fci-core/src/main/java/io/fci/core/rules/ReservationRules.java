package io.fci.core.rules;

import io.fci.core.command.Refusal;
import io.fci.core.state.Claims;
import io.fci.core.state.Event.Severity;
import io.fci.core.state.EventCode;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.MessageCode;
import io.fci.core.state.Ownership;
import io.fci.core.state.Reservation;
import io.fci.core.state.ResourceName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Keeps a [Reservation] until the owner confirms the removal, or its ownership has safely ended.
final class ReservationRules {
    private static final int MAX_PER_GROUP = 256;

    private ReservationRules() {}

    /// `after` with the reservations that follow from the change. A failover never examines the specification.
    @SuppressWarnings("ReferenceEquality")
    static Group changed(Turn turn, Group before, Group after) {
        if (!mayStillRun(before, after)) {
            return after.withReservations(List.of());
        }
        if ((before.spec() == after.spec() && before.former().equals(after.former()))
                || !Feature.ADDRESS_RESERVATIONS.isIn(turn.state())) {
            return after.withReservations(before.reservations());
        }
        boolean allClaims = Feature.CLAIM_RESERVATIONS.isIn(turn.state());
        var old = before.inEffect();
        var now = after.inEffect();
        var reservations = new ArrayList<>(before.reservations());
        for (var resource : old.resources()) {
            var name = resource.name();
            var kept = now.resource(name).map(present -> Claims.of(now, present)).orElse(List.of());
            var claims = new ArrayList<>(Claims.of(old, resource));
            if (now.resource(name).isEmpty()) {
                Claims.program(resource.kind()).ifPresent(claims::add);
            }
            for (var claim : claims) {
                if (!kept.contains(claim) && (allClaims || Claims.isAddress(claim))) {
                    reservations.removeIf(each -> each.resource().equals(name) && each.claim().equals(claim));
                    reservations.add(new Reservation(name, claim, turn.revision()));
                }
            }
        }
        return after.withReservations(reservations);
    }

    private static boolean mayStillRun(Group before, Group after) {
        return switch (after.ownership()) {
            case Ownership.Unowned _ -> false;
            case Ownership.Waiting _ -> true;
            case Ownership.Owned owned -> before.owner().filter(old -> old.epoch() == owned.epoch()).isPresent();
        };
    }

    /// @param revision of the orders that the owner had; a later reservation is not confirmed
    static void confirm(Turn turn, Group group, ResourceName resource, long revision) {
        var left = group.reservations().stream()
                .filter(each -> !each.resource().equals(resource) || each.revision() > revision).toList();
        if (!left.equals(group.reservations())) {
            turn.store(group.withReservations(left));
            var node = group.owner().orElseThrow().node();
            group.reservations().stream().filter(each -> !left.contains(each) && Claims.isAddress(each.claim()))
                    .forEach(each -> turn.event(Severity.INFO, EventCode.ADDRESS_REMOVED, group, Optional.of(node),
                            MessageCode.ADDRESS_REMOVED.of(each.claim(), resource, group.name(), node), "resource",
                            resource.value()));
        }
    }

    /// Bounds the reservations of an owner that confirms nothing.
    static void requireRoom(Group group, GroupSpec next) {
        if (group.reservations().size() >= MAX_PER_GROUP && !group.spec().resources().equals(next.resources())) {
            throw Refused.because(Refusal.Reason.LIMIT_EXCEEDED, "the removal of " + group.reservations().size()
                    + " addresses from group '" + group.name() + "' is not confirmed yet; wait, or take it offline",
                    "limit", Integer.toString(MAX_PER_GROUP));
        }
    }
}
