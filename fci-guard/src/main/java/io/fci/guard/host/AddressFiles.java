package io.fci.guard.host;

import io.fci.guard.linux.LocalAddresses;
import io.fci.guard.linux.RouteNetlink;
import io.fci.guard.log.Log;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/// A file for each address that this guard has on the machine, named as the address, with its interface inside:
/// `<run>/addresses/10.0.0.50`. From them the launcher, a shell, knows what to remove when the guard is dead or hangs, long
/// before the next guard could.
///
/// A thread of its own writes them, since a run directory may lie on a disk that is busy, and a teardown must wait for no disk. So
/// a file may be some milliseconds late; what the launcher misses by that, the next guard finds.
final class AddressFiles {
    private static final String DIRECTORY = "addresses";

    private final Path directory;
    private final Log log;
    /// Interfaces by address, as the files should say it.
    private final Map<String, String> wanted = new ConcurrentHashMap<>();
    /// Whose files may be wrong.
    private final Set<String> changed = ConcurrentHashMap.newKeySet();
    /// As the files say it; of the writer alone, but for their names.
    private final Map<String, String> written = new ConcurrentHashMap<>();
    private final Thread writer;

    /// @param run the guard's run directory, where the files of an earlier guard stay until [#removeAll]
    AddressFiles(Path run, Log log) throws IOException {
        this.directory = Files.createDirectories(run.resolve(DIRECTORY));
        this.log = log;
        try (var old = Files.newDirectoryStream(directory)) {
            old.forEach(file -> written.put(file.getFileName().toString(), ""));
        }
        this.writer = Thread.ofPlatform().daemon().name("address files").start(this::run);
    }

    /// The routes that depend on the addresses are recorded beside them, for the same readers.
    RouteKeeper keepRoutes(LocalAddresses here) throws IOException {
        return new RouteKeeper(here, directory.resolveSibling("routes"), log);
    }

    GroupRoutes groupRoutes(RouteNetlink netlink) throws IOException {
        return new GroupRoutes(netlink, directory.resolveSibling("group-routes"), log);
    }

    void add(InetAddress address, String link) {
        wanted.put(address.getHostAddress(), link);
        write(address.getHostAddress());
    }

    void remove(InetAddress address) {
        wanted.remove(address.getHostAddress());
        write(address.getHostAddress());
    }

    private void write(String address) {
        changed.add(address);
        LockSupport.unpark(writer);
    }

    /// No address is left, whichever guard put it there.
    void removeAll() {
        var all = new ArrayList<>(wanted.keySet());
        all.addAll(written.keySet());
        // First: the writer looks what is wanted as soon as it hears of a change.
        wanted.clear();
        changed.addAll(all);
        LockSupport.unpark(writer);
    }

    private void run() {
        while (true) {
            LockSupport.park(this);
            for (var address : changed) {
                // First: another change of it while it is written is one more.
                changed.remove(address);
                try {
                    correct(address);
                } catch (IOException e) {
                    log.warn("Cannot record a virtual IP, so the launcher cannot remove it if the guard dies",
                            "address", address, "error", e);
                    // With the next change: the disk may be full until then.
                    changed.add(address);
                    break;
                }
            }
        }
    }

    private void correct(String address) throws IOException {
        var link = wanted.get(address);
        if (link == null && written.containsKey(address)) {
            Files.deleteIfExists(directory.resolve(address));
            written.remove(address);
        } else if (link != null && !link.equals(written.get(address))) {
            Files.writeString(directory.resolve(address), link + "\n");
            written.put(address, link);
        }
    }
}
