package io.fci.copy.postgresql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fci.copy.driver.CopyFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds a Patroni that manages a data directory now, or would after a boot. It would promote, rewind or erase a copy.
///
/// @param root of the host's files
record PatroniCheck(Path root, Path data) {
    private static final List<String> UNIT_PATH = List.of("etc/systemd/system", "run/systemd/system",
            "usr/lib/systemd/system", "lib/systemd/system");
    private static final Pattern COMMAND = Pattern
            .compile("(?:\\S*python[0-9.]* (?:-\\S+ )*+)?(?:\\S*/)?patroni(?:\\.py)?(?: +(.*))?");
    private static final Pattern DATA_DIRECTORY = Pattern
            .compile("(?m)^\\h*+data_dir:\\s*[\"']?(/[^\"'#\\s\\x00]*)[\"']?\\s*(#.*)?$");

    /// @param suspected otherwise, only a directory with Patroni's own file is checked
    static void requireAbsent(PgLayout layout, boolean suspected) throws CopyFailure, IOException {
        if (suspected || Files.exists(layout.data().resolve("patroni.dynamic.json"))) {
            var found = new PatroniCheck(Path.of("/"), layout.data()).find();
            if (found.isPresent()) {
                throw new CopyFailure(found.get());
            }
        }
    }

    Optional<String> find() throws IOException {
        for (var process : PgData.list(root.resolve("proc"))) {
            var command = COMMAND.matcher(read(process.resolve("cmdline")).replace('\0', ' ').strip());
            if (command.matches() && mayManage(command.group(1))) {
                return Optional.of("Patroni is running (process " + process.getFileName() + "); stop and disable it");
            }
        }
        for (var wants : PgData.list(root.resolve(UNIT_PATH.getFirst()))) {
            for (var link : wants.toString().matches(".*\\.(wants|requires)") ? PgData.list(wants) : List.<Path>of()) {
                var unit = link.getFileName().toString();
                if (unit.endsWith(".service") && startsPatroni(unit)) {
                    return Optional
                            .of("Patroni is enabled, and would start at boot; run 'systemctl disable " + unit + "'");
                }
            }
        }
        return Optional.empty();
    }

    private boolean startsPatroni(String unit) throws IOException {
        var names = List.of(unit, unit.replaceFirst("@.*", "@.service"));
        var file = names.stream()
                .flatMap(name -> UNIT_PATH.stream().map(directory -> root.resolve(directory).resolve(name)))
                .filter(Files::exists).findFirst();
        if (file.isPresent() && !Files.isRegularFile(file.get())) {
            // It is masked.
            return false;
        }
        var text = new StringBuilder(file.map(PatroniCheck::read).orElse(""));
        for (var name : names.reversed()) {
            var dropIns = root.resolve(UNIT_PATH.getFirst()).resolve(name + ".d");
            (Files.isReadable(dropIns) ? PgData.list(dropIns) : List.<Path>of()).stream().sorted()
                    .forEach(dropIn -> text.append('\n').append(read(dropIn)));
        }
        var lines = text.toString().replace("%i", unit.replaceFirst(".*@(.*)\\.service", "$1")).lines().toList();
        var command = COMMAND.matcher(last(lines, "ExecStart="));
        var condition = last(lines, "ConditionPathExists=");
        // Debian enables a unit that does nothing without its configuration.
        return (command.matches() ? mayManage(command.group(1)) : unit.matches("patroni(@.*)?\\.service"))
                && !(condition.startsWith("/") && Files.notExists(root.resolve(condition.substring(1))));
    }

    private static String last(List<String> lines, String key) {
        return lines.stream().filter(line -> line.startsWith(key)).reduce("",
                (_, line) -> line.substring(key.length()).strip());
    }

    /// True unless its configuration provably names another directory.
    private boolean mayManage(@Nullable String configuration) throws IOException {
        var named = DATA_DIRECTORY.matcher(configuration != null && configuration.startsWith("/")
                ? read(root.resolve(configuration.substring(1)))
                : "");
        return !named.find() || HostMounts.real(Path.of(named.group(1))).equals(HostMounts.real(data));
    }

    private static String read(Path file) {
        try (var in = Files.newInputStream(file)) {
            return new String(in.readNBytes(1 << 20), UTF_8);
        } catch (IOException e) {
            // A process has exited, or the file is private. Neither proves anything.
            return "";
        }
    }
}
