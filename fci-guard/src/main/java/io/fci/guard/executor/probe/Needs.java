package io.fci.guard.executor.probe;

import io.fci.guard.executor.ownership.LeaseExemption;
import io.fci.guard.executor.process.EnvironmentFiles;
import io.fci.guard.executor.process.Lookout;
import io.fci.guard.executor.process.ProcessControl;
import io.fci.guard.executor.process.Reaper;
import io.fci.guard.host.Addresses;
import io.fci.guard.host.Processes;
import io.fci.guard.host.RefusedException;
import io.fci.guard.host.UnitFiles;
import io.fci.guard.linux.Child;
import io.fci.guard.linux.Launch;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.HandsRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Whether this machine has what a start would need, looked at as a start does it. Called by several threads.
public record Needs(Processes processes, Addresses addresses, Reaper reaper, Lookout lookout) {
    /// Of util-linux, as `mount` is; prints the path of a device that is named by what is on it.
    private static final String FINDFS = "/sbin/findfs";
    private static final int NOT_FOUND = 1;

    /// Refused in the words of a start that lacks it.
    public void require(HandsRequest.Need need) throws IOException, RefusedException {
        lookout.look(need, at -> {
            at.accept(need.name());
            look(need);
            return Map.of();
        });
    }

    private void look(HandsRequest.Need need) throws IOException, RefusedException {
        switch (need.kind()) {
            case "USER" -> ProcessControl.user(Optional.of(need.name()));
            case "PROGRAM" -> ProcessControl.requireProgram(need.name());
            case "DIRECTORY" -> ProcessControl.requireDirectory(need.name());
            case "ENVIRONMENT_FILE" -> EnvironmentFiles.read(List.of(need.name()));
            case "LIMIT" -> processes.requireLimit(need.name());
            case "INTERFACE" -> addresses.requireInterface(need.name());
            case "UNIT" -> {
                processes.requireUnits();
                new UnitFiles(Path.of("/")).require(need.name());
            }
            case "DEVICE" -> requireDevice(need.name());
            case "PORT" -> {
                int colon = need.name().lastIndexOf(':');
                addresses.requirePort(InetAddress.ofLiteral(need.name().substring(0, colon)),
                        Integer.parseInt(need.name().substring(colon + 1)));
            }
            default -> throw new RefusedException(HandsReason.SYSTEM, "this guard does not know what a " + need.kind()
                    + " is");
        }
    }

    /// @param device a path, or UUID=, LABEL=, PARTUUID= or PARTLABEL= with a value
    private void requireDevice(String device) throws IOException, RefusedException {
        if (device.startsWith("/") ? Files.notExists(Path.of(device)) : find(device) == NOT_FOUND) {
            throw RefusedException.lacking("has no device " + device, "device", device);
        }
    }

    /// How the program ends that a start asks, too.
    private int find(String device) throws IOException, RefusedException {
        var ended = new CompletableFuture<Child.Ending>();
        var launch = new Launch(List.of(FINDFS, device), List.of(), Optional.of(Path.of("/dev/null")),
                Optional.empty());
        reaper.watch(LeaseExemption.PROBE.call(() -> launch.start()), ended::complete);
        return ended.join().status();
    }
}
