package io.fci.core.state;

import java.util.Optional;

/// An address that a resource no longer has, but that may still be on the group's node. No other group starts it.
///
/// @param revision since which the owner's orders omit it
public record AddressReservation(ResourceName resource, String ip, long revision) {
    /// The other group whose reservation keeps the resource from starting.
    public static Optional<Group> holder(State state, Group group, ResourceName resource) {
        return state.groups().anyReservations()
                ? ip(group, resource).flatMap(ip -> state.groups().reserving(ip)
                        .filter(other -> !other.name().equals(group.name())).findFirst())
                : Optional.empty();
    }

    /// The first reservation that the group's owner waits for, with the remedy.
    public static Optional<Message> awaited(State state, Group group) {
        if (!state.groups().anyReservations()
                || group.owner().filter(owner -> owner.intent() instanceof Ownership.Intent.Run).isEmpty()) {
            return Optional.empty();
        }
        return group.resources().keySet().stream().flatMap(name -> holder(state, group, name)
                .map(holder -> describe(ip(group, name).orElseThrow(), holder)).stream()).findFirst();
    }

    private static Message describe(String ip, Group holder) {
        return holder.owner().map(owner -> MessageCode.ADDRESS_AWAITS_REMOVAL.of(ip, holder.name(), owner.node()))
                .orElseGet(() -> MessageCode.ADDRESS_AWAITS_PROOF.of(ip, holder.name(),
                        holder.waiting().orElseThrow().node()));
    }

    private static Optional<String> ip(Group group, ResourceName resource) {
        var spec = group.inEffect();
        return spec.resource(resource).flatMap(spec::ip);
    }
}
