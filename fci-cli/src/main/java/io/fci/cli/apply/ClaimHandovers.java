package io.fci.cli.apply;

import io.fci.cli.output.ExitCode;
import io.fci.v1.Claim;
import io.fci.v1.Claim.Scope;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Finds the groups that take something over from another, and the conflicts that no order resolves.
final class ClaimHandovers {
    private final Map<String, GroupClaims> groups;
    private final List<ApplyPlan.Problem> problems;
    private final Map<String, SortedMap<String, String>> holders = new HashMap<>();
    private final Map<String, Set<String>> enforced = new HashMap<>();

    /// @param groups the groups that change or are busy, and those that they conflict with
    /// @param problems receives the conflicts
    ClaimHandovers(Map<String, GroupClaims> groups, List<ChangeRehearsal.Conflict> conflicts,
            List<ApplyPlan.Problem> problems) {
        this.groups = groups;
        this.problems = problems;
        findDuplicates();
        var releasing = new HashMap<String, List<PlannedChange>>();
        groups.values().forEach(group -> group.released().forEach(
                claim -> releasing.computeIfAbsent(claim.getKey(), _ -> new ArrayList<>()).add(group.change())));
        groups.values().forEach(group -> group.acquired().forEach(claim -> releasing
                .getOrDefault(claim.getKey(), List.of()).forEach(holder -> handOver(claim, holder, group.change()))));
        conflicts.forEach(this::resolve);
    }

    /// The groups that must release something first, each with a description of one such thing.
    SortedMap<String, String> holdersFor(String group) {
        return holders.getOrDefault(group, Collections.emptySortedMap());
    }

    /// Those of them whose change the server demands first.
    Set<String> enforcedFor(String group) {
        return enforced.getOrDefault(group, Set.of());
    }

    private void findDuplicates() {
        var claimants = new HashMap<String, String>();
        groups.forEach((name, group) -> {
            for (var claim : group.claims().getProposedList()) {
                var rival = claim.getScope() == Scope.SCOPE_CLUSTER ? claimants.put(claim.getKey(), name) : null;
                if (rival != null) {
                    conflict(name, claim.getDescription() + " is also in group '" + rival + "'");
                }
            }
        });
    }

    private void handOver(Claim claim, PlannedChange from, PlannedChange to) {
        if (from.name().equals(to.name())) {
            return;
        }
        add(to.name(), from.name(), claim.getDescription(), claim.getScope() == Scope.SCOPE_CLUSTER);
        // Below feature level 3, only the probe of the network confirms that a running group has dropped an address.
        if (claim.getScope() == Scope.SCOPE_CLUSTER && ChangeRehearsal.mayRun(from.before()) && from.endsOnline()
                && to.after().getSpec().getResourcesList().stream().anyMatch(resource -> resource.hasIpAddress()
                        && resource.getId().equals(claim.getResource())
                        && !resource.getIpAddress().getConflictCheck())) {
            conflict(to.name(), "without conflict_check it cannot take " + claim.getDescription()
                    + " from running group '" + from.name()
                    + "'; release the address in one run, and assign it in a second");
        }
    }

    private void resolve(ChangeRehearsal.Conflict conflict) {
        var holder = groups.get(conflict.holder());
        if ((holder.change().isChange() || holder.change().isBusy()) && !holder.blocks(groups.get(conflict.group()))) {
            add(conflict.group(), conflict.holder(), "what conflicts with it", true);
        } else if (problems.stream().noneMatch(problem -> problem.group().equals(conflict.group()))) {
            problems.add(new ApplyPlan.Problem(conflict.group(), ExitCode.of(conflict.refusal()),
                    conflict.refusal().getMessage()));
        }
    }

    private void add(String group, String holder, String description, boolean isEnforced) {
        holders.computeIfAbsent(group, _ -> new TreeMap<>()).putIfAbsent(holder, description);
        if (isEnforced) {
            enforced.computeIfAbsent(group, _ -> new TreeSet<>()).add(holder);
        }
    }

    private void conflict(String group, String message) {
        problems.add(new ApplyPlan.Problem(group, ExitCode.CONFLICT, message));
    }
}
