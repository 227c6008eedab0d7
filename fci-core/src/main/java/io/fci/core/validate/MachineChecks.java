package io.fci.core.validate;

import io.fci.core.state.NodeName;
import io.fci.core.validate.CheckResult.Verdict;
import java.util.List;
import java.util.Optional;

/// Judges what a node measured of its own machine.
public record MachineChecks(NodeName node) {
    /// The daemon does not start with less than 100 MiB.
    private static final CheckThresholds SPACE = new CheckThresholds(1_024, 100, "MiB");
    private static final CheckThresholds VALIDITY = new CheckThresholds(30, 7, "days");
    /// With less, the disk probe writes nothing, so that it does not take the log's last space.
    private static final long MIN_PROBE_BYTES = 16L << 20;
    /// How the guard's warning starts.
    private static final String UNCOVERED = "not covered by the watchdog";
    private static final double DAY_MILLIS = 86_400_000;
    private static final String DISK_REMEDY = "Put the data directory on a local SSD that the services do not saturate.";

    /// @param nanos the duration of each synchronous write; not empty
    public List<CheckResult> disk(List<Long> nanos, long freeBytes, TimingBudget timing) {
        var limits = new CheckThresholds(timing.electionMillis() / 5.0, (double) timing.electionMillis(), "ms");
        var fsync = freeBytes < MIN_PROBE_BYTES
                ? CheckId.FSYNC.skipped(node, "the disk of " + node + " is too full for a test write")
                : limits.judge(CheckId.FSYNC, node, CheckThresholds.medianMillis(nanos),
                        "median of " + nanos.size() + " synchronous writes; elections time out after "
                                + timing.electionMillis() + " ms",
                        DISK_REMEDY);
        return List.of(fsync,
                SPACE.judge(CheckId.DISK_SPACE, node, (double) (freeBytes >> 20), "free space in the data directory",
                        "Free space on that file system, or give the data directory its own."));
    }

    public List<CheckResult> diskFailed(String error) {
        return List.of(CheckId.FSYNC.failure(node, "cannot write to the data directory: " + error,
                "Check the disk, its free inodes and the kernel log."),
                CheckId.DISK_SPACE.skipped(node, "the data directory of " + node + " is not writable"));
    }

    /// @param guard whether it has a real-time scheduling policy; empty: its process is not visible
    /// @param required whether the configured profile needs real-time scheduling
    public CheckResult realTime(Optional<Boolean> guard, Optional<Boolean> launcher, boolean required, String profile) {
        boolean guardLacks = !guard.orElse(true);
        boolean launcherLacks = !launcher.orElse(true);
        if (guardLacks || launcherLacks) {
            var who = guardLacks && launcherLacks
                    ? "the guard and the launcher run"
                    : guardLacks ? "the guard runs" : "the launcher runs";
            return CheckId.REAL_TIME.result(required ? Verdict.FAILURE : Verdict.WARNING, node,
                    who + " without real-time scheduling, which profile " + profile
                            + (required ? " needs" : " needs only on an overloaded machine"),
                    "Start the node with fci.service, or grant it CAP_SYS_NICE and real-time CPU time in its cgroup;"
                            + " then restart it.");
        }
        return guard.isPresent() && launcher.isPresent()
                ? CheckId.REAL_TIME.pass(node, "the guard and the launcher have real-time scheduling")
                : CheckId.REAL_TIME.skipped(node, "the guard or the launcher of " + node + " is not visible in /proc");
    }

    /// @param which the certificate that expires first
    /// @param warnings the node's own, such as a rejected replacement
    public CheckResult certificates(String which, long remainingMillis, List<String> warnings) {
        var remedy = "Install valid certificates; the node reloads them without a restart.";
        var result = VALIDITY.judge(CheckId.CERTIFICATES, node, remainingMillis / DAY_MILLIS,
                warnings.isEmpty() ? "remaining validity of " + which : String.join("; ", warnings), remedy);
        return result.verdict() == Verdict.PASS && !warnings.isEmpty()
                ? new CheckResult(result.check(), result.subject(), Verdict.WARNING, result.message(), result.measure(),
                        remedy)
                : result;
    }

    public CheckResult withoutTls(boolean loopback) {
        return loopback
                ? CheckId.CERTIFICATES.skipped(node, "nodes on loopback addresses need no TLS")
                : CheckId.CERTIFICATES.warning(node, "TLS is off, so anyone on the network can control the cluster",
                        "Set tls and cluster_key in the configuration file.");
    }

    /// @param error empty: the name server answered for its zone
    public CheckResult dns(int port, Optional<String> error) {
        return error.map(why -> CheckId.DNS.failure(node, "the name server on UDP port " + port + " " + why,
                "Allow that port in the node's firewall. A node serves names only after it has reached a quorum."))
                .orElseGet(() -> CheckId.DNS.pass(node, "the name server on UDP port " + port + " answers"));
    }

    /// @param resetMillis the longest time from the last renewal until the watchdog resets the machine
    /// @param warnings the node's own; only its guard knows whether the driver rounded the configured timeout up
    public CheckResult watchdog(long resetMillis, TimingBudget timing, List<String> warnings) {
        long takeover = (long) timing.leaseMillis() + timing.reactionMillis();
        var uncovered = warnings.stream().filter(warning -> warning.contains(UNCOVERED)).findFirst();
        if (resetMillis <= takeover && uncovered.isPresent()) {
            return CheckId.WATCHDOG.failure(node, uncovered.get(),
                    "The device does not support the configured timeout. Use another device or a slower profile.");
        }
        return CheckId.WATCHDOG.result(resetMillis <= takeover ? Verdict.PASS : Verdict.FAILURE, node,
                "time until the watchdog resets a hung machine; other nodes take over after " + takeover + " ms",
                "Use profile safe with a watchdog timeout of 2 to 4 s, or wan with 4 to 8 s.")
                .measured((double) resetMillis, (double) takeover, "ms");
    }

    /// @param error empty: the device answered as it should
    public CheckResult fencingDevice(NodeName target, String device, Optional<String> error, long elapsedMillis,
            long limitMillis) {
        return CheckId.FENCING_DEVICE.result(error.isEmpty() ? Verdict.PASS : Verdict.FAILURE,
                deviceSubject(target, device), error.orElse("the device answers a status query"),
                "Check the device, and its agent and secret files on " + node + "; see fci node fencing " + target
                        + ".")
                .measured((double) elapsedMillis, (double) limitMillis, "ms");
    }

    public String deviceSubject(NodeName target, String device) {
        return PathChecks.subject(node, target) + "/" + device;
    }
}
