package io.fci.network.connections;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Divides a limit between groups, and each group's share between its addresses. One that needs less than an equal
/// share gets all that it needs, and the others divide the rest (max-min fairness).
final class FairShares {
    /// The number of connections of one address.
    record Demand(String group, int count) {}

    private final Map<String, Integer> perAddress = new HashMap<>();

    FairShares(int limit, Collection<Demand> demands) {
        var byGroup = demands.stream().collect(
                Collectors.groupingBy(Demand::group, Collectors.mapping(Demand::count, Collectors.toList())));
        int perGroup = level(limit, byGroup.values().stream()
                .map(counts -> counts.stream().mapToInt(Integer::intValue).sum()).toList());
        byGroup.forEach((group, counts) -> perAddress.put(group, level(perGroup, counts)));
    }

    /// How many connections each address of the group may have. It never rises when a demand does.
    int perAddress(String group) {
        return perAddress.getOrDefault(group, 0);
    }

    /// The highest cap under which the demands fit into the limit.
    private static int level(int limit, List<Integer> demands) {
        int left = limit;
        int waiting = demands.size();
        for (int demand : demands.stream().sorted().toList()) {
            if (demand > left / waiting) {
                return left / waiting;
            }
            left -= demand;
            waiting--;
        }
        return limit;
    }
}
