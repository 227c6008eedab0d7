package io.fci.guard.lease;

import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupStopReason;
import io.fci.guard.protocol.Profile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Decides for each group whether a suspended lease freezes or kills it, and which groups a renewed lease thaws.
final class GroupSuspension {
    private static final long MILLI = 1_000_000;
    /// The first groups are verified while the others are still being frozen, which takes up to 30 ms on a full node.
    private static final int VERIFY_BATCH = 16;

    /// The freeze of so many groups is verified without a head start.
    private static final int FEW_GROUPS = 32;
    private static final long VERIFY_NANOS_PER_GROUP = MILLI;
    /// Each thread needs a CPU to enter the freezer, and other work may have most of it.
    private static final long FREEZE_NANOS_PER_THREAD = MILLI / 5;

    private final OpenGroups groups;
    private final long reactionNanos;
    private final List<Effect> effects;
    private final Set<Claim> frozen = new LinkedHashSet<>();
    /// Frozen groups whose successor waits only for the lease, with the time at which each is killed.
    private final Map<Claim, Long> unverified = new LinkedHashMap<>();
    private final Set<Claim> verified = new HashSet<>();
    /// Frozen groups that turned out not to be suspendable. They too have until the deadline.
    private final Map<Claim, GroupStopReason> unsafe = new HashMap<>();
    /// Until their stop is verified.
    private final Set<Claim> killed = new HashSet<>();
    private long maxLimitNanos;
    private long number;
    private long next = Long.MAX_VALUE;

    GroupSuspension(OpenGroups groups, Profile profile, List<Effect> effects) {
        this.groups = groups;
        this.reactionNanos = profile.reactionNanos();
        this.effects = effects;
    }

    /// A recovered cluster waits for the roster's limit, so only a parked node may exceed it.
    void maxLimit(long millis) {
        maxLimitNanos = groups.supportsSuspension() ? millis * MILLI : 0;
    }

    long maxLimitNanos() {
        return maxLimitNanos;
    }

    boolean isEnabled() {
        return maxLimitNanos > 0;
    }

    /// How much earlier this node must freeze its groups to verify them all before [#escalation].
    long headStartNanos() {
        long nanos = isEnabled() ? Math.max(0, groups.count() - FEW_GROUPS) * VERIFY_NANOS_PER_GROUP : 0;
        for (int threads : groups.largeGroups().values()) {
            nanos += threads * FREEZE_NANOS_PER_THREAD;
        }
        return nanos;
    }

    boolean hasLargeGroups() {
        return !groups.largeGroups().isEmpty();
    }

    /// Identifies the present or last suspension.
    long number() {
        return number;
    }

    /// Every suspension verifies anew, because a group may have run since the last one.
    void begin() {
        number++;
        unverified.clear();
        verified.clear();
        unsafe.clear();
    }

    private long limitNanos(OpenGroup group) {
        if (!isEnabled() || group.killAtExpiry().isPresent() || killed.contains(group.claim())) {
            return 0;
        }
        long own = group.terms().killAfterMillis() * MILLI;
        return group.terms().unlimited() ? own : Math.min(maxLimitNanos, own);
    }

    /// How long the incarnation may outlast its deadline: as long as any of its groups. A node without groups waits too,
    /// so that a common pause leaves it up.
    long incarnationLimitNanos() {
        var open = isEnabled() ? groups.list() : List.<OpenGroup>of();
        long longest = open.isEmpty() ? maxLimitNanos : 0;
        for (var group : open) {
            longest = Math.max(longest, limitNanos(group));
        }
        return longest;
    }

    /// Whether a group runs on until the deadline.
    boolean anyRunsUntilDeadline() {
        for (var group : groups.list()) {
            if (limitNanos(group) == 0 && !killed.contains(group.claim())) {
                return true;
            }
        }
        return false;
    }

    /// Freezes the groups that can be suspended. Repeated, because a group may be opened at the moment of suspension.
    void freeze(long now, long deadline) {
        var toVerify = new ArrayList<Claim>();
        for (var group : groups.list()) {
            var claim = group.claim();
            if (limitNanos(group) == 0) {
                continue;
            }
            if (frozen.add(claim)) {
                effects.add(new MachineEffect.Freeze(claim));
            }
            if (!group.terms().fenced() && !verified.contains(claim) && !unverified.containsKey(claim)) {
                unverified.put(claim, escalation(now, deadline));
                toVerify.add(claim);
            }
            if (toVerify.size() == VERIFY_BATCH) {
                effects.add(new MachineEffect.VerifyFreeze(number, List.copyOf(toVerify)));
                toVerify.clear();
            }
        }
        if (!toVerify.isEmpty()) {
            effects.add(new MachineEffect.VerifyFreeze(number, toVerify));
        }
        freezeLargeGroups();
    }

    /// Freezes the large groups that are killed at the deadline, because only a verified freeze makes them quiet in
    /// time (A2). A renewal before the deadline thaws them.
    void freezeLargeGroups() {
        if (!hasLargeGroups()) {
            return;
        }
        for (var group : groups.list()) {
            var claim = group.claim();
            if (groups.largeGroups().containsKey(claim) && group.obstacle().isEmpty() && group.terms().needsOnlyQuiet()
                    && !killed.contains(claim) && frozen.add(claim)) {
                effects.add(new MachineEffect.Freeze(claim));
                effects.add(new MachineEffect.VerifyFreeze(number, List.of(claim)));
            }
        }
    }

    /// Early enough for a kill to meet the reaction time. A guard that wakes after that time counts from its freeze
    /// request, or every long pause would kill.
    private long escalation(long now, long deadline) {
        long inTime = deadline + reactionNanos / 2;
        return now >= inTime ? now + reactionNanos / 2 : Math.max(inTime, now + reactionNanos / 4);
    }

    /// A stopped clock has moved the deadline, so the kills of unverified groups move too.
    void deadlineMoved(long now, long deadline) {
        unverified.replaceAll((_, time) -> Math.min(time, escalation(now, deadline)));
    }

    /// Kills the groups that have outlasted their limit, and those whose freeze was not verified in time.
    void killOverdue(long now, long deadline) {
        next = Long.MAX_VALUE;
        var open = new HashSet<Claim>();
        for (var group : groups.list()) {
            open.add(group.claim());
            long limit = limitNanos(group);
            long escalation = unverified.getOrDefault(group.claim(), Long.MAX_VALUE);
            if (now >= deadline + limit) {
                kill(group.claim(), limit > 0
                        ? GroupStopReason.LIMIT_EXCEEDED
                        : group.killAtExpiry().orElse(GroupStopReason.NOT_SUSPENDABLE));
            } else if (now >= deadline && unsafe.containsKey(group.claim())) {
                kill(group.claim(), unsafe.get(group.claim()));
            } else if (now >= escalation) {
                kill(group.claim(), GroupStopReason.FREEZE_FAILED);
            } else {
                next = Math.min(next, Math.min(deadline + limit, escalation));
            }
        }
        unverified.keySet().retainAll(open);
    }

    /// When [#killOverdue] has more to do.
    long next() {
        return next;
    }

    void verified(long suspension, List<Claim> claims) {
        if (suspension == number) {
            for (var claim : claims) {
                unverified.remove(claim);
                verified.add(claim);
            }
        }
    }

    void unsafe(Claim group, GroupStopReason reason) {
        unsafe.put(group, reason);
    }

    boolean isVerified() {
        return unverified.isEmpty();
    }

    void kill(Claim group, GroupStopReason reason) {
        frozen.remove(group);
        unverified.remove(group);
        if (killed.add(group)) {
            effects.add(new MachineEffect.KillGroup(group, reason));
        }
    }

    void stopped(Claim group) {
        frozen.remove(group);
        unverified.remove(group);
        killed.remove(group);
    }

    /// Returns how many groups continue.
    int thaw() {
        if (frozen.isEmpty()) {
            return 0;
        }
        int count = 0;
        for (var group : groups.list()) {
            if (frozen.contains(group.claim())) {
                effects.add(new MachineEffect.Thaw(group.claim()));
                count++;
            }
        }
        frozen.clear();
        return count;
    }

    /// The incarnation has ended, and its groups are killed without a thaw.
    void clear() {
        begin();
        frozen.clear();
        killed.clear();
    }
}
