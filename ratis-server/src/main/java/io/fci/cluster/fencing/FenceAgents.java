package io.fci.cluster.fencing;

import io.fci.core.state.Fencing.Device;
import io.fci.core.state.Sorted;
import io.fci.resource.exec.AgentProcess;
import io.fci.resource.exec.Metadata;
import io.fci.resource.exec.Parameter;
import io.fci.resource.exec.ProgramFailed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Asks fence agents: one run for one action, with the parameters as `key=value` lines in its input. Safe for use by any
/// thread; blocks the calling one.
public final class FenceAgents {
    private static final Duration METADATA = Duration.ofSeconds(10);
    private static final int ON = 0;
    private static final int OFF = 2;

    private final AgentDirectory directory;

    public FenceAgents(AgentDirectory directory) {
        this.directory = directory;
    }

    enum Power {
        ON, OFF
    }

    Metadata metadata(String agent) throws ProgramFailed, InterruptedException {
        return Metadata.parse(AgentProcess.description(call(directory.find(agent), "action=metadata\n"), METADATA));
    }

    /// What is wrong with a device that somebody configures, as far as it can be told on this node.
    ///
    /// @param stored what it replaces: what stands there already goes on as it is
    public Optional<String> objection(Device device, Optional<Device> stored) {
        if (stored.equals(Optional.of(device))) {
            return Optional.empty();
        }
        try {
            var known = directory.has(device.agent())
                    ? Optional.of(metadata(device.agent()))
                    : Optional.<Metadata>empty();
            return known.flatMap(metadata -> objection(device, metadata))
                    .or(() -> openSecret(device, stored,
                            known.<Map<String, Parameter>>map(Metadata::parameters).orElse(Map.of())));
        } catch (ProgramFailed e) {
            return Optional.of("fencing device '" + device.id() + "' cannot work: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private static Optional<String> openSecret(Device device, Optional<Device> stored, Map<String, Parameter> known) {
        var before = stored.map(Device::parameters).orElse(Sorted.empty());
        return device.parameters().entrySet().stream()
                .filter(given -> !given.getValue().startsWith(Secrets.FILE)
                        && !given.getValue().equals(before.get(given.getKey())))
                .map(given -> known.getOrDefault(given.getKey(), Parameter.named(given.getKey())))
                .filter(Parameter::isSecret)
                .findFirst()
                .map(secret -> "parameter '" + secret.name() + "' of fencing device '" + device.id()
                        + "' is a secret and would be stored in every snapshot; put it in a file on the nodes that run"
                        + " the agent and give file:/path");
    }

    /// What makes the device useless, whoever asks it.
    static Optional<String> objection(Device device, Metadata metadata) {
        return PowerFencing.objection(device, metadata).or(() -> unknownParameter(device, metadata))
                .map(why -> "the agent " + device.agent() + " of fencing device '" + device.id() + "' " + why);
    }

    /// Agents ignore what they do not know, and would then switch another plug than the one that was meant.
    private static Optional<String> unknownParameter(Device device, Metadata metadata) {
        return device.parameters().keySet().stream()
                .filter(key -> !metadata.parameters().containsKey(key))
                .findFirst()
                .map(key -> "knows no parameter '" + key + "' (it knows "
                        + metadata.parameters().keySet().stream().sorted().collect(Collectors.joining(", ")) + ")");
    }

    void off(Device device, FencedMachine target) throws ProgramFailed, InterruptedException {
        succeed(device, target, "off");
    }

    void on(Device device, FencedMachine target) throws ProgramFailed, InterruptedException {
        succeed(device, target, "on");
    }

    void monitor(Device device, FencedMachine target) throws ProgramFailed, InterruptedException {
        succeed(device, target, "monitor");
    }

    Power status(Device device, FencedMachine target) throws ProgramFailed, InterruptedException {
        var secrets = Secrets.of(device.parameters());
        var ended = run(device, target, "status", secrets);
        return switch (ended.status()) {
            case ON -> Power.ON;
            case OFF -> Power.OFF;
            default -> throw failed(device, "status", ended, secrets);
        };
    }

    private void succeed(Device device, FencedMachine target, String action)
            throws ProgramFailed, InterruptedException {
        var secrets = Secrets.of(device.parameters());
        var ended = run(device, target, action, secrets);
        if (ended.status() != 0) {
            throw failed(device, action, ended, secrets);
        }
    }

    private AgentProcess.Ended run(Device device, FencedMachine target, String action, Secrets secrets)
            throws ProgramFailed, InterruptedException {
        Path program = directory.find(device.agent());
        var input = new StringBuilder();
        secrets.parameters().forEach((key, value) -> input.append(key).append('=').append(value).append('\n'));
        input.append("nodename=").append(nodename(device, target)).append('\n').append("action=").append(action)
                .append('\n');
        try {
            return AgentProcess.run(call(program, input.toString()), Duration.ofMillis(device.timeoutMillis()));
        } catch (ProgramFailed e) {
            throw new ProgramFailed(action + " failed: " + secrets.hide(String.valueOf(e.getMessage())), e);
        }
    }

    private static AgentProcess.Call call(Path program, String input) {
        return new AgentProcess.Call(program, List.of(), Map.of(), input);
    }

    /// Every agent is told for whom it works; one that waits for a word of the machine itself has to know where from.
    private static String nodename(Device device, FencedMachine target) {
        return PowerFencing.hearsTheMachine(device.agent()) ? target.address() : target.name().value();
    }

    private static ProgramFailed failed(Device device, String action, AgentProcess.Ended ended, Secrets secrets) {
        return new ProgramFailed(action + " failed: " + device.agent() + " ended with status " + ended.status()
                + secrets.hide(AgentProcess.lastWords(ended.errors(), ended.output())));
    }
}
