package io.fci.sim;

import java.util.Optional;

/// Several faults that only together test a rule. Every run meets them at random; a run with a broken rule meets the
/// one that shows it more often.
enum Situation {
    /// A node is cut off for about a lease, and the guard stalls before it thaws a group.
    LATE_GUARD_THAW,
    /// The same for the launcher.
    LATE_LAUNCHER_THAW,
    /// A node is cut off while one of its processes cannot be frozen.
    SLOW_FREEZE,
    /// A machine's clock stops briefly, and again throughout a takeover while the replies are on their way.
    DOUBLE_CLOCK_STOP,
    /// The guard hangs for about a lease or longer.
    LATE_GUARD,
    /// The same while the network pauses, so that its incarnation can resume after the launcher has acted.
    LATE_GUARD_IN_AN_OUTAGE,
    /// A guard hangs on a machine that is cut off and has the slowest clock.
    SLOW_AND_ALONE,
    /// The daemon exits while a stop command runs.
    INTERRUPTED_STOP,
    /// The guard stalls between an authorisation and its step.
    LATE_START,
    /// All or most machines, or the network, pause together.
    COMMON_PAUSE,
    /// Two acceptors in turn do not hear a node.
    ALTERNATING_SILENCE,
    /// A node is no longer heard, and its last acknowledgements arrive late.
    LATE_ACKNOWLEDGEMENTS,
    /// A lease rests on one other acceptor, which restarts and no longer hears the holder.
    FORGETFUL_ACCEPTOR,
    /// Proposals are decided a second time, while a group moves to and fro.
    REPEATED_PROPOSALS,
    /// A process exits while its node has no daemon.
    UNSEEN_EXIT,
    /// A process exits that another resource needs.
    NEEDED_PROCESS_EXITS,
    /// One thread of the guard is so late with a start that the resource is stopped first.
    OVERTAKEN_START,
    /// Daemons cannot start, or their disks stall.
    DAEMON_TROUBLE,
    /// A node is cut off while its processes need seconds to exit.
    LARGE_PROCESSES;

    static Optional<Situation> showing(Rule rule) {
        return Optional.ofNullable(switch (rule) {
            case THE_LAUNCHER_HAS_ITS_OWN_FREEZER -> LATE_GUARD_THAW;
            case THE_GUARD_HAS_ITS_OWN_FREEZER -> LATE_LAUNCHER_THAW;
            case A_FREEZE_IS_VERIFIED -> SLOW_FREEZE;
            case ONLY_RENEWALS_AFTER_A_CLOCK_STOP_COUNT -> DOUBLE_CLOCK_STOP;
            case THE_LAUNCHER_ENFORCES_THE_LIMITS, AN_OPEN_WAITS_FOR_THE_EXACT_DEADLINE -> LATE_GUARD;
            case A_KILLED_GROUP_GETS_A_NEW_EPOCH -> LATE_GUARD_IN_AN_OUTAGE;
            case A_SLOW_LAUNCHER_ENDS_IN_TIME, A_SLOW_GATE_CLOSES_IN_TIME, THE_GATE_CLOSES_IN_TIME -> SLOW_AND_ALONE;
            case A_NEW_DAEMON_FINISHES_STOPS -> INTERRUPTED_STOP;
            case A_LATE_START_FINDS_NO_PLACE -> LATE_START;
            case AN_ATTESTATION_REFUSES, SILENCE_IS_NO_EVIDENCE -> ALTERNATING_SILENCE;
            case THE_LEASE_COUNTS_FROM_THE_SEND -> LATE_ACKNOWLEDGEMENTS;
            case A_NEW_ACCEPTOR_WAITS -> FORGETFUL_ACCEPTOR;
            case A_RELEASE_NAMES_ITS_EPOCH -> REPEATED_PROPOSALS;
            case WHAT_ENDED_WITHOUT_A_DAEMON_IS_TOLD -> UNSEEN_EXIT;
            case A_REPORT_THAT_WAS_OVERTAKEN_IS_REPEATED -> NEEDED_PROCESS_EXITS;
            case WHAT_IS_LEFT_IS_STOPPED_AGAIN -> OVERTAKEN_START;
            case A_PENDING_KILL_IS_NOT_QUIET -> SLOW_FREEZE;
            case A_QUIET_GROUP_MAY_EXIT_SLOWLY -> LARGE_PROCESSES;
            default -> null;
        });
    }
}
