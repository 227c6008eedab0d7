package io.fci.network.members;

import io.fci.config.DurableFiles;
import io.fci.network.arp.Hardware;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The MAC address of the machine on which a data directory last held a lease. A hypervisor gives a clone a new one.
public final class MachineRecord {
    private static final Logger LOG = LoggerFactory.getLogger(MachineRecord.class);
    /// The node's address is on an interface without a MAC address, such as a tunnel.
    private static final String NONE = "none";

    private final Path file;
    private final Optional<String> formerMac;
    /// The present MAC address, until it has been written.
    private Optional<String> unsaved;

    /// @param address of this node
    public MachineRecord(Path data, InetAddress address, Hardware hardware) {
        file = data.resolve("machine");
        var recorded = read(file);
        // A bond may take the address of another of its members.
        formerMac = recorded.filter(mac -> !mac.equals(NONE) && !hardware.all().contains(mac));
        unsaved = Optional.of(hardware.byAddress().getOrDefault(address, NONE))
                .filter(mac -> !recorded.equals(Optional.of(mac)));
    }

    private static Optional<String> read(Path file) {
        try {
            return Optional.of(Files.readString(file, StandardCharsets.ISO_8859_1).strip());
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            LOG.warn("Cannot read the recorded MAC address; assuming another machine: path={} error={}", file,
                    e.toString());
            return Optional.of("");
        }
    }

    /// Present if, at the daemon's start, no interface of this machine had the recorded address.
    public Optional<String> formerMac() {
        return formerMac;
    }

    /// Call from one thread, once this machine has an incarnation. The disk may stall, so the caller does not wait.
    public void update() {
        unsaved.ifPresent(mac -> Thread.ofVirtual().name("machine-record").start(() -> write(mac)));
        unsaved = Optional.empty();
    }

    private void write(String mac) {
        try {
            DurableFiles.write(file, (mac + "\n").getBytes(StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            LOG.warn("Cannot record this machine's MAC address: path={} error={}", file, e.toString());
        }
    }
}
