package io.fci.cli.option;

import io.fci.client.FailoverInstance;
import io.fci.v1.Requirement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/// The requirements of a new group. The settings apply to all of its checks; a file can set them for each.
public final class RequirementOptions {
    @Option(names = "--requires", paramLabel = "CHECK", converter = RequirementConverter.class, description = "Condition that a node must meet to run the group: "
            + RequirementConverter.FORMS + ". NAME=CHECK names it. Repeatable.")
    private List<Requirement> requirements = new ArrayList<>();

    @Option(names = "--requires-interval", paramLabel = "TIME", converter = DurationConverter.class, description = "Time between two checks. Default: 1s.")
    private Duration interval;

    @Option(names = "--requires-timeout", paramLabel = "TIME", converter = DurationConverter.class, description = "Maximum time for one check. Default: 3s.")
    private Duration timeout;

    @Option(names = "--requires-failures", paramLabel = "N", description = "Consecutive failed checks before a node fails. Default: 3.")
    private Integer failures;

    @Option(names = "--requires-passes", paramLabel = "N", description = "Consecutive successful checks before a node passes again. Default: 2.")
    private Integer passes;

    @Option(names = "--requires-user", paramLabel = "USER", description = "Run exec requirements as this user. Default: root.")
    private String user = "";

    @Option(names = "--requires-strict", description = "Stop the group if no node passes, instead of leaving it on its owner.")
    private boolean strict;

    @Option(names = "--requires-weight", paramLabel = "N", description = "Only prefer the nodes that pass, by this"
            + " weight from 1 to 1000. A failing node can still run the group.")
    private int weight;

    public boolean isGiven() {
        return !requirements.isEmpty() || !user.isEmpty() || hasSettings();
    }

    private boolean hasSettings() {
        return !settings().equals(Requirement.getDefaultInstance());
    }

    /// @throws IllegalArgumentException if an option would have no effect
    public void addTo(FailoverInstance instance) {
        if (hasSettings() && requirements.stream().allMatch(Requirement::hasGroup)) {
            throw new IllegalArgumentException(
                    "the --requires-* options need a check, such as --requires tcp:80; they do not apply to group:GROUP");
        }
        if (!user.isEmpty() && requirements.stream().noneMatch(Requirement::hasExec)) {
            throw new IllegalArgumentException("--requires-user needs --requires exec:COMMAND");
        }
        for (var requirement : requirements) {
            var result = requirement.toBuilder();
            if (result.hasExec()) {
                result.getExecBuilder().setUser(user);
            }
            instance.requires(result.hasGroup() ? requirement : result.mergeFrom(settings()).build());
        }
    }

    private Requirement settings() {
        var settings = Requirement.newBuilder().setStrict(strict).setWeight(weight);
        Optional.ofNullable(interval).map(ProcessOptions::protobuf).ifPresent(settings::setInterval);
        Optional.ofNullable(timeout).map(ProcessOptions::protobuf).ifPresent(settings::setTimeout);
        Optional.ofNullable(failures).ifPresent(settings::setFailures);
        Optional.ofNullable(passes).ifPresent(settings::setPasses);
        return settings.build();
    }
}
