package io.fci.consensus.ratis.storage;

import io.fci.consensus.ratis.settings.CannotStart;
import io.fci.consensus.ratis.settings.RatisSettings;
import io.fci.consensus.ratis.support.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/// What this user must be able to read and write before a replica is opened. Ratis tells a directory of somebody else's from one that
/// is not there by no word that helps.
public final class DataDirectory {
    private DataDirectory() {}

    public static void require(Path data) throws CannotStart {
        try {
            Files.createDirectories(data);
        } catch (IOException e) {
            throw new CannotStart("cannot use data directory " + data + ": " + Causes.sentence(e)
                    + "; correct data in the configuration file or the directory's permissions", e);
        }
        if (!usable(data)) {
            throw new CannotStart("cannot use data directory " + data + ": permission denied; it must be readable and"
                    + " writable for user " + user());
        }
        for (var part : new Path[]{data.resolve("marker"), RatisSettings.raftDirectory(data)}) {
            var foreign = foreign(part);
            if (foreign.isPresent()) {
                throw new CannotStart("cannot use " + foreign.get() + ": permission denied; all of " + part
                        + " must be readable and writable for user " + user() + ": chown -R " + user() + " " + part);
            }
        }
    }

    /// The first file below that is not for this user; what outputs of processes belong to does not matter.
    private static Optional<Path> foreign(Path part) throws CannotStart {
        if (!Files.exists(part)) {
            return Optional.empty();
        }
        // A directory that cannot be listed is found before it is entered.
        if (!usable(part)) {
            return Optional.of(part);
        }
        if (!Files.isDirectory(part)) {
            return Optional.empty();
        }
        try (Stream<Path> below = Files.list(part)) {
            for (var each : below.sorted().toList()) {
                var found = foreign(each);
                if (found.isPresent()) {
                    return found;
                }
            }
            return Optional.empty();
        } catch (IOException | UncheckedIOException e) {
            throw new CannotStart("cannot read " + part + ": " + Causes.sentence(e), e);
        }
    }

    private static boolean usable(Path path) {
        return Files.isReadable(path) && Files.isWritable(path);
    }

    /// By number: the daemon's user needs no name, and the JVM then calls it "?".
    private static String user() {
        try {
            return String.valueOf(Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
        } catch (IOException | UnsupportedOperationException e) {
            return System.getProperty("user.name");
        }
    }
}
