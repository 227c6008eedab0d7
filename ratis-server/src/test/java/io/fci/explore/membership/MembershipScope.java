package io.fci.explore.membership;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The bounds of one search. A node's name is one letter, so `"ab"` is a set of two nodes.
///
/// @param nodes every name that may be a member, the holder first
/// @param firstVoters the search begins once from each of these sets
/// @param limits how often each event may occur; an absent one never does
/// @param delayedAcks an acknowledgement can arrive later, more than once, or never
/// @param suspends the holder's lease can return at any time after it has expired. The acceptors grant no grace period, like
///        those of earlier releases
public record MembershipScope(CheckedProperty property, List<String> nodes, List<String> firstVoters, HolderStart start,
        Map<LimitedEvent, Integer> limits, boolean delayedAcks, boolean suspends, Optional<MembershipRule> omitted) {
    static final String HOLDER = "a";

    public static MembershipScope of(CheckedProperty property, String nodes, String... firstVoters) {
        return new MembershipScope(property, names(nodes), List.of(firstVoters), HolderStart.HOLDING, Map.of(), false,
                false, Optional.empty());
    }

    static List<String> names(String letters) {
        return List.of(letters.split("", letters.length()));
    }

    public MembershipScope allowing(int times, LimitedEvent event) {
        var next = new EnumMap<LimitedEvent, Integer>(LimitedEvent.class);
        next.putAll(limits);
        next.put(event, times);
        return new MembershipScope(property, nodes, firstVoters, start, next, delayedAcks, suspends, omitted);
    }

    /// The holder gets its first incarnation at any time during the search.
    public MembershipScope startingAs(HolderStart first) {
        return new MembershipScope(property, nodes, firstVoters, first, limits, delayedAcks, suspends, omitted)
                .allowing(1, LimitedEvent.NEW_INCARNATION);
    }

    public MembershipScope withDelayedAcks() {
        return new MembershipScope(property, nodes, firstVoters, start, limits, true, suspends, omitted);
    }

    public MembershipScope withSuspension() {
        return new MembershipScope(property, nodes, firstVoters, start, limits, delayedAcks, true, omitted);
    }

    public MembershipScope without(MembershipRule rule) {
        return new MembershipScope(property, nodes, firstVoters, start, limits, delayedAcks, suspends,
                Optional.of(rule));
    }

    boolean omits(MembershipRule rule) {
        return omitted.isPresent() && omitted.get() == rule;
    }

    boolean allows(LogHistory log, LimitedEvent event) {
        return log.count(event) < limits.getOrDefault(event, 0);
    }

    /// Every set of nodes but the empty one.
    List<String> subsets() {
        var sets = new ArrayList<>(List.of(""));
        for (var node : nodes) {
            sets.addAll(sets.stream().map(set -> set + node).toList());
        }
        return sets.subList(1, sets.size());
    }

    List<String> acceptors() {
        return nodes.subList(1, nodes.size());
    }
}
