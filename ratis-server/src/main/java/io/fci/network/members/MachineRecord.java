package io.fci.network.members;

import io.fci.config.DurableFiles;
import io.fci.network.arp.Hardware;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Where a data directory last held a lease. The file has three lines: the machine's MAC address, which a hypervisor
/// changes for a clone; the boot of that machine; and the guard.
public final class MachineRecord {
    private static final Logger LOG = LoggerFactory.getLogger(MachineRecord.class);
    /// For an interface without a MAC address, such as a tunnel, and for a boot that cannot be identified.
    private static final String NONE = "none";

    private final Path file;
    private final Hardware hardware;
    private final String mac;
    private final String boot = boot();
    private final List<String> recorded;
    private List<String> saved;

    /// @param address of this node
    public MachineRecord(Path data, InetAddress address, Hardware hardware) {
        this.hardware = hardware;
        file = data.resolve("machine");
        mac = hardware.byAddress().getOrDefault(address, NONE);
        recorded = read(file);
        saved = recorded;
    }

    /// Containers share the kernel's boot ID, but no two that run have the same network namespace.
    private static String boot() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip() + " "
                    + Files.readSymbolicLink(Path.of("/proc/self/ns/net"));
        } catch (IOException e) {
            LOG.debug("Cannot identify this boot: error={}", e.toString());
            return NONE;
        }
    }

    private static List<String> read(Path file) {
        try {
            return Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            LOG.warn("Cannot read the recorded MAC address; assuming another machine: path={} error={}", file,
                    e.toString());
            return List.of("");
        }
    }

    /// Present if, at the daemon's start, no interface of this machine had the recorded address.
    public Optional<String> formerMac() {
        return recorded.stream().findFirst().filter(former -> !former.equals(NONE) && !hardware.all().contains(former))
                .filter(_ -> guardOfThisBoot().isEmpty());
    }

    /// The recorded guard, if this machine has not booted since.
    public Optional<String> guardOfThisBoot() {
        return recorded.size() == 3 && !boot.equals(NONE) && recorded.get(1).equals(boot)
                ? Optional.of(recorded.getLast())
                : Optional.empty();
    }

    /// Call from one thread, once the guard has an incarnation. The disk may stall, so the caller does not wait.
    public void update(String guardUuid) {
        var lines = List.of(mac, boot, guardUuid);
        if (!lines.equals(saved)) {
            saved = lines;
            Thread.ofPlatform().daemon().name("machine-record").start(() -> write(lines));
        }
    }

    private void write(List<String> lines) {
        try {
            DurableFiles.write(file, (String.join("\n", lines) + "\n").getBytes(StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            LOG.warn("Cannot record this machine's MAC address: path={} error={}", file, e.toString());
        }
    }
}
