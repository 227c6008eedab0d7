package io.fci.copy.postgresql;

import io.fci.copy.driver.DurableFile;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeSet;

/// Carries a host's own logs, certificates and links through a rewind or a clone, which would replace them with the
/// primary's. They wait beside the data directory until a rebuild is complete, so an interrupted one loses none.
final class PgHostFiles {
    private static final List<String> SETTINGS = List.of("log_directory", "ssl_cert_file", "ssl_key_file",
            "ssl_ca_file",
            "ssl_crl_file", "ssl_crl_dir", "ssl_dh_params_file");

    private final PgLayout layout;
    private final Path kept;
    /// The saved paths, relative to the data directory, one on each line.
    private final Path list;
    private final UnknownFiles unknown;

    PgHostFiles(PgLayout layout) throws IOException {
        this.layout = layout;
        this.kept = layout.scratch().resolve("host-files");
        this.list = layout.home().resolve("host-files.list");
        this.unknown = new UnknownFiles(layout);
    }

    /// Leaves the data directory as it is, except for [UnknownFiles] that cannot be linked.
    ///
    /// @param erased whether the rebuild erases this data, instead of setting it aside
    void save(boolean erased) throws IOException, InterruptedException {
        var data = layout.data();
        if (PgData.list(data).isEmpty()) {
            return;
        }
        var paths = new TreeSet<Path>();
        for (var name : Files.exists(layout.config()) ? SETTINGS : List.<String>of()) {
            try {
                paths.add(data.resolve(layout.setting(name)).normalize());
            } catch (IOException e) {
                // The rebuild may be what repairs the configuration.
                System.err.println("fci-copy: cannot find this host's " + name + ": " + e.getMessage());
            }
        }
        // A clone skips links, and a rewind deletes them.
        PgData.list(data).stream().filter(file -> Files.isSymbolicLink(file) && Files.isRegularFile(file))
                .forEach(paths::add);
        if (erased) {
            unknown.save(paths);
        }
        var saved = new LinkedHashSet<>(names());
        for (var path : paths) {
            if (path.startsWith(data) && !path.equals(data) && Files.exists(path, LinkOption.NOFOLLOW_LINKS)
                    && path.getParent().toRealPath().startsWith(data.toRealPath())) {
                link(path, kept.resolve(data.relativize(path)));
                saved.add(data.relativize(path).toString());
            }
        }
        if (!saved.isEmpty()) {
            DurableFile.write(list, String.join("\n", saved));
        }
    }

    private List<String> names() throws IOException {
        return DurableFile.read(list).lines().toList();
    }

    /// A rewind would write into the saved files.
    void removeFrom(Path directory) throws IOException {
        unknown.removeFrom(directory);
        removeSaved(directory);
    }

    private void removeSaved(Path directory) throws IOException {
        for (var name : names()) {
            PgData.deleteTree(directory.resolve(name));
        }
    }

    void restoreInto(Path directory) throws IOException {
        unknown.restoreInto(directory);
        removeSaved(directory);
        for (var name : names()) {
            link(kept.resolve(name), directory.resolve(name));
        }
    }

    /// The data directory has them again.
    void forget() throws IOException {
        DurableFile.delete(list);
        PgData.deleteTree(kept);
        unknown.forget();
    }

    static void link(Path from, Path to) throws IOException {
        if (!Files.isSymbolicLink(from) && !Files.isReadable(from)) {
            System.err.println("fci-copy: cannot read " + from + ", so the rebuild does not keep it");
            return;
        }
        var ownerOnly = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
        Files.createDirectories(to.getParent(), ownerOnly);
        if (Files.isDirectory(from, LinkOption.NOFOLLOW_LINKS)) {
            Files.setPosixFilePermissions(Files.createDirectories(to), Files.getPosixFilePermissions(from));
            for (var entry : PgData.list(from)) {
                link(entry, to.resolve(entry.getFileName()));
            }
        } else {
            Files.deleteIfExists(to);
            try {
                Files.createLink(to, from);
            } catch (FileSystemException foreign) {
                // Only the owner of a file may link it.
                Files.copy(from, to, LinkOption.NOFOLLOW_LINKS);
                if (!Files.isSymbolicLink(to)) {
                    Files.setPosixFilePermissions(to, PosixFilePermissions.fromString("rw-------"));
                    DurableFile.sync(to);
                }
            }
        }
        DurableFile.sync(to.getParent());
    }
}
