package io.fci.guard.mount;

import io.fci.guard.linux.AtomicFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// Keeps the [MountRecord] of one resource in a file of `key=value` lines.
///
/// Earlier releases kept only an empty file, the mark, and their stop does nothing without it. So a mark is still
/// written, for a rollback; its content tells it from theirs.
///
/// @param boot names one boot of one node: nodes in containers may share the directory, and it may outlive them
record RecordStore(Path directory, String group, String resource, String boot) {
    /// Of `starttime` in /proc/PID/stat, counted from the field after the command's name.
    private static final int START_TIME_FIELD = 19;

    static RecordStore of(Path directory, String node, String group, String resource) throws IOException {
        String init = Files.readString(Path.of("/proc/1/stat"));
        String started = init.substring(init.lastIndexOf(')') + 2).split(" ", -1)[START_TIME_FIELD];
        String kernel = Files.readAllLines(Path.of("/proc/sys/kernel/random/boot_id")).getFirst().substring(0, 8);
        return new RecordStore(directory, group, resource, node + "-" + kernel + "-" + started);
    }

    private Path file() {
        return directory.resolve(group + "." + resource + "@" + boot);
    }

    private Path mark() {
        return directory.resolve(group + "." + resource);
    }

    /// Exists while [WriteProtection] is to be lifted.
    Path protectionMark() {
        return Path.of(file() + ".ro");
    }

    boolean hasLegacyMark() throws IOException {
        return text(mark()).filter(String::isEmpty).isPresent();
    }

    void removeLegacyMark() throws IOException {
        Files.deleteIfExists(mark());
    }

    /// Excludes the group's other resources until the channel is closed.
    FileChannel lockGroup() throws IOException {
        var channel = FileChannel.open(Files.createDirectories(directory).resolve(group + ".@" + boot + ".lock"),
                StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            channel.lock();
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    Optional<MountRecord> read() throws IOException {
        return read(file());
    }

    boolean writtenWithin(Duration age) throws IOException {
        return Files.exists(file())
                && Math.abs(System.currentTimeMillis() - Files.getLastModifiedTime(file()).toMillis()) < age.toMillis();
    }

    /// The records of the node's other resources.
    List<MountRecord> others() throws IOException {
        var others = new ArrayList<MountRecord>();
        for (var file : ProcessEntry.list(directory)) {
            if (file.toString().endsWith("@" + boot) && !file.equals(file())) {
                try {
                    read(file).ifPresent(others::add);
                } catch (IOException e) {
                    // That resource fails for it; this one must still be able to stop.
                    System.err.println(e.getMessage());
                }
            }
        }
        return others;
    }

    void write(MountRecord record) throws IOException {
        var lines = new ArrayList<>(List.of("group=" + record.group(), "directory=" + record.directory(),
                "bind=" + record.bind(), "exclusive=" + record.exclusive()));
        record.disk().ifPresent(disk -> lines.addAll(List.of("disk=" + disk.path(), "number=" + disk.number(),
                "sequence=" + disk.sequence())));
        record.disk().flatMap(Disk::btrfs).ifPresent(uuid -> lines.add("btrfs=" + uuid));
        record.identity().ifPresent(identity -> {
            lines.addAll(List.of("mount=" + identity.mount().line(), "files=" + identity.fileDevice()));
            identity.uniqueId().ifPresent(id -> lines.add("unique=" + id));
        });
        Files.createDirectories(directory);
        replace(file(), String.join("\n", lines) + "\n");
        if (!hasLegacyMark()) {
            replace(mark(), boot);
        }
    }

    void remove() throws IOException {
        if (text(mark()).filter(boot::equals).isPresent()) {
            Files.deleteIfExists(mark());
        }
        Files.deleteIfExists(file());
    }

    private void replace(Path target, String content) throws IOException {
        // Replacing a file by a rename makes some file systems flush it, so an unchanged one is left alone.
        if (text(target).filter(content::equals).isEmpty()) {
            AtomicFiles.replace(target, content.getBytes(StandardCharsets.UTF_8), Path.of(file() + ".new"));
        }
    }

    private static Optional<String> text(Path file) throws IOException {
        try {
            return Optional.of(Files.readString(file));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    private static Optional<MountRecord> read(Path file) throws IOException {
        var text = text(file);
        if (text.isEmpty()) {
            return Optional.empty();
        }
        var values = new HashMap<String, String>();
        for (String line : text.get().split("\n", -1)) {
            int equals = line.indexOf('=');
            values.put(line.substring(0, Math.max(0, equals)), line.substring(equals + 1));
        }
        try {
            return Optional.of(new MountRecord(required(values, "group"), required(values, "directory"),
                    Boolean.parseBoolean(required(values, "bind")), disk(values),
                    Boolean.parseBoolean(required(values, "exclusive")), identity(values)));
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException(file + " is damaged (" + e.getMessage() + "); unmount by hand, then remove it", e);
        }
    }

    private static Optional<Disk> disk(Map<String, String> values) {
        return Optional.ofNullable(values.get("disk")).map(path -> new Disk(Path.of(path),
                DeviceNumber.parse(required(values, "number")), required(values, "sequence"),
                Optional.ofNullable(values.get("btrfs"))));
    }

    private static Optional<MountRecord.Identity> identity(Map<String, String> values) throws IOException {
        if (!values.containsKey("mount")) {
            return Optional.empty();
        }
        return Optional.of(new MountRecord.Identity(Mount.parse(required(values, "mount")),
                DeviceNumber.parse(required(values, "files")), values.containsKey("unique")
                        ? OptionalLong.of(Long.parseLong(required(values, "unique")))
                        : OptionalLong.empty()));
    }

    private static String required(Map<String, String> values, String key) {
        return Optional.ofNullable(values.get(key)).orElseThrow(() -> new IllegalArgumentException("no " + key));
    }
}
