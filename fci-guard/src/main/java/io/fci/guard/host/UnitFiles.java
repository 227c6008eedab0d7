package io.fci.guard.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What systemd would refuse to start a unit for, as far as its files tell that: where they are, says systemd.unit(5). So it costs next to
/// nothing, and can be asked all the time. Whatever only systemd itself knows, the start of a unit finds out.
///
/// @param root "/"
public record UnitFiles(Path root) {
    private static final String CONFIGURED = "etc/systemd/system";
    private static final String CONFIGURED_UNTIL_BOOT = "run/systemd/system";
    /// The first one that has a unit counts.
    private static final List<String> DIRECTORIES = List.of("etc/systemd/system.control", "run/systemd/system.control",
            "run/systemd/transient", "run/systemd/generator.early", CONFIGURED, "etc/systemd/system.attached",
            CONFIGURED_UNTIL_BOOT, "run/systemd/system.attached", "run/systemd/generator",
            "usr/local/lib/systemd/system",
            "lib/systemd/system", "usr/lib/systemd/system", "run/systemd/generator.late");
    private static final List<String> GENERATED = List.of("run/systemd/generator.early", "run/systemd/generator",
            "run/systemd/generator.late");
    private static final Pattern POSTGRESQL = Pattern.compile("postgresql@([^-]+)-(.+)\\.service");
    static final Pattern TRUE = Pattern.compile("1|yes|y|true|t|on", Pattern.CASE_INSENSITIVE);
    private static final int MAX_INSTANCES = 3;
    private static final String OWN_DROP_IN = "zzz-fci.conf";

    /// Refuses a unit that is missing or masked, that systemd would start by itself, or that keeps no process running.
    /// For a timer, path or socket unit, the service that it starts is checked too.
    public void require(String name) throws IOException, RefusedException {
        requireDisabled(name, name);
        var unit = service(name);
        boolean triggered = !name.endsWith(".service");
        if (triggered) {
            if (unit.equals(resolveAlias(name))) {
                throw lacking(name, "cannot confine " + name + ", which starts a service for each connection"
                        + " (Accept=yes); run the program as a process with systemd-socket-activate --accept");
            }
            if (!unit.endsWith(".service")) {
                throw lacking(name, "cannot confine " + name + ", which starts " + unit + " and not a service");
            }
            requireDisabled(name, unit);
        }
        if (TRUE.matcher(setting(unit, "Service", "RemainAfterExit")).matches()
                || (!triggered && setting(unit, "Service", "Type").equals("oneshot"))) {
            throw lacking(name, unsupervisable(unit));
        }
    }

    private String unsupervisable(String unit) throws IOException {
        var script = setting(unit, "Unit", "SourcePath");
        if (script.startsWith("/etc/init.d/")) {
            return "cannot supervise " + unit + ", which wraps an init script; run '" + script
                    + " start' as a process with forking, pid_file and SYSTEMCTL_SKIP_REDIRECT=1";
        }
        var problem = "cannot supervise " + unit + " (Type=oneshot or RemainAfterExit=yes); ";
        if (find(stem(unit) + ".timer").isPresent() && setting(unit, "Service", "RemainAfterExit").isEmpty()) {
            return problem + "name its timer: " + stem(unit) + ".timer";
        }
        return problem + (find(stem(unit) + "@.service").isPresent()
                ? "name an instance: " + instances(unit)
                : "use a process with remain_after_exit");
    }

    /// @param resource the unit that the resource names
    private void requireDisabled(String resource, String name) throws IOException, RefusedException {
        var file = find(name).orElseThrow(() -> lacking(resource, "has no unit " + name));
        if (Files.size(file) == 0) {
            throw lacking(resource, "has " + name + " masked, so it cannot be started; allow it with: systemctl unmask "
                    + name);
        }
        var unit = resolveAlias(name);
        for (var enabled : wantedIn(List.of(CONFIGURED, CONFIGURED_UNTIL_BOOT))) {
            var other = enabled.getFileName().toString();
            var remedy = ", regardless of which node owns the group; on every node: systemctl disable --now "
                    + (enabled.startsWith(root.resolve(CONFIGURED_UNTIL_BOOT)) ? "--runtime " : "") + other;
            if (other.equals(name) || other.equals(unit)) {
                throw lacking(resource, "has " + other + " enabled: systemd would start it at boot" + remedy);
            }
            if (triggers(other, unit)) {
                throw lacking(resource, "has " + other + " enabled, which would start " + unit + remedy);
            }
        }
        for (var generated : wantedIn(GENERATED)) {
            if (!generated.endsWith(name) && !generated.endsWith(unit)) {
                continue;
            }
            var parent = stem(generated.getParent().getFileName().toString());
            // Debian's tools start a PostgreSQL cluster that is marked "auto" even without its parent unit.
            if (!parent.endsWith(".service") || POSTGRESQL.matcher(unit).matches()) {
                throw lacking(resource, "has " + unit + " enabled by a generator, so it starts at boot; on every node: "
                        + generatorRemedy(unit));
            }
            if (wantedIn(DIRECTORIES).stream().anyMatch(link -> link.endsWith(parent))) {
                throw lacking(resource, "has " + parent + " enabled, which would start " + unit
                        + " at boot; on every node: systemctl disable --now " + parent);
            }
        }
    }

    /// The instances that a generator has attached to this unit, or else a placeholder.
    private String instances(String unit) throws IOException {
        var prefix = stem(unit) + "@";
        var found = wantedIn(GENERATED).stream().map(link -> link.getFileName().toString())
                .filter(name -> name.startsWith(prefix)).distinct().limit(MAX_INSTANCES).toList();
        return found.isEmpty() ? prefix + "INSTANCE.service" : String.join(" or ", found);
    }

    /// `systemctl disable` has no effect on the links of a generator.
    private String generatorRemedy(String unit) throws IOException {
        var reload = "; systemctl daemon-reload; systemctl stop " + unit;
        var cluster = POSTGRESQL.matcher(unit);
        if (cluster.matches()) {
            return "echo manual > /etc/postgresql/" + cluster.group(1) + "/" + cluster.group(2) + "/start.conf"
                    + reload;
        }
        var source = setting(unit, "Unit", "SourcePath");
        return source.startsWith("/etc/init.d/")
                ? "systemctl disable --now " + unit
                : "turn that off in " + (source.isEmpty() ? "the configuration of the service" : source) + reload;
    }

    /// Whether `trigger` is a socket, timer or path unit that starts `service`.
    private boolean triggers(String trigger, String service) throws IOException {
        return target(trigger).equals(Optional.of(service));
    }

    /// The real name of the unit whose processes run for `name`: the one that it triggers, or else itself.
    public String service(String name) throws IOException {
        var unit = resolveAlias(name);
        return target(unit).orElse(unit);
    }

    Optional<String> target(String trigger) throws IOException {
        var target = switch (trigger.substring(stem(trigger).length())) {
            // With Accept=yes it starts a new instance of a template for each connection.
            case ".socket" -> TRUE.matcher(setting(trigger, "Socket", "Accept")).matches()
                    ? Optional.<String>empty()
                    : Optional.of(setting(trigger, "Socket", "Service"));
            case ".timer" -> Optional.of(setting(trigger, "Timer", "Unit"));
            case ".path" -> Optional.of(setting(trigger, "Path", "Unit"));
            default -> Optional.<String>empty();
        };
        var file = target.flatMap(_ -> find(trigger));
        if (file.isEmpty() || Files.size(file.get()) == 0) {
            return Optional.empty();
        }
        var named = expand(target.orElseThrow(), trigger);
        return Optional.of(resolveAlias(named.isEmpty() ? stem(trigger) + ".service" : named));
    }

    /// An alias is a link to another unit in the search path. A link to a file elsewhere keeps its own name.
    String resolveAlias(String name) throws IOException {
        var link = find(name).filter(Files::isSymbolicLink);
        if (link.isEmpty()) {
            return name;
        }
        var target = link.get().toRealPath();
        for (var each : DIRECTORIES) {
            var directory = root.resolve(each);
            if (Files.isDirectory(directory) && target.startsWith(directory.toRealPath())) {
                return target.getFileName().toString().replace("@.", "@" + instance(name) + ".");
            }
        }
        return name;
    }

    /// The last value of a key in the unit file and its drop-ins; empty if it is not set.
    String setting(String unit, String section, String key) throws IOException {
        return section(unit, section).last(key);
    }

    UnitSection section(String unit, String name) throws IOException {
        return UnitSection.read(definition(unit, List.of()), name);
    }

    /// Includes the drop-ins of its aliases, for which it has to list every directory.
    UnitSection sectionWithAliases(String unit, String name) throws IOException {
        var aliases = new ArrayList<String>();
        for (var directory : DIRECTORIES) {
            for (var dropIns : list(root.resolve(directory), "*.service.d")) {
                var other = stem(dropIns.getFileName().toString());
                if (resolveAlias(other.replace("@.", "@" + instance(unit) + ".")).equals(unit)) {
                    aliases.add(other);
                }
            }
        }
        return UnitSection.read(definition(unit, aliases), name);
    }

    /// The defaults of systemd itself.
    UnitSection manager() throws IOException {
        var files = dropIns(Stream.of("etc", "run", "usr/local/lib", "usr/lib").map(each -> each + "/systemd").toList(),
                List.of("system.conf"));
        files.addFirst(root.resolve("etc/systemd/system.conf"));
        return UnitSection.read(files, "Manager");
    }

    /// Of the units and templates that have a file or drop-ins.
    Set<String> names() throws IOException {
        var names = new TreeSet<String>();
        for (var directory : DIRECTORIES) {
            list(root.resolve(directory), "*.{service,timer,path,socket,target,mount,scope,slice}{,.d}")
                    .forEach(file -> names.add(file.getFileName().toString().replaceFirst("\\.d$", "")));
        }
        return names;
    }

    /// All links by which one unit pulls in another.
    List<Path> links() throws IOException {
        return wantedIn(DIRECTORIES);
    }

    /// The services in the directories with this name, such as `web.service.wants`.
    List<Path> links(String name) throws IOException {
        var links = new ArrayList<Path>();
        for (var directory : DIRECTORIES) {
            links.addAll(list(root.resolve(directory).resolve(name), "*.service"));
        }
        return links;
    }

    /// Replaces the specifiers that depend only on the unit's name.
    static String expand(String text, String unit) {
        var prefix = stem(unit).replaceFirst("@.*", "");
        return text.replace("%i", instance(unit)).replace("%n", unit).replace("%N", stem(unit)).replace("%p", prefix)
                .replace("%j", prefix.substring(prefix.lastIndexOf('-') + 1));
    }

    /// The unit file and its drop-ins, in the order in which systemd applies them.
    private List<Path> definition(String unit, List<String> aliases) throws IOException {
        var names = new ArrayList<>(unit.contains("@") ? List.of(unit, template(unit)) : List.of(unit));
        var type = unit.substring(unit.lastIndexOf('.') + 1);
        var prefix = stem(unit).replaceFirst("@.*", "");
        for (int dash = prefix.lastIndexOf('-'); dash > 0; dash = prefix.lastIndexOf('-', dash - 1)) {
            names.add(prefix.substring(0, dash + 1) + "." + type);
        }
        names.addAll(aliases);
        names.add(type);
        var files = dropIns(DIRECTORIES, names);
        files.removeIf(file -> file.endsWith(OWN_DROP_IN));
        find(unit).ifPresent(files::addFirst);
        return files;
    }

    private List<Path> dropIns(List<String> directories, List<String> names) throws IOException {
        var dropIns = new TreeMap<Path, Path>();
        for (var directory : directories) {
            for (var name : names) {
                for (var file : list(root.resolve(directory).resolve(name + ".d"), "*.conf")) {
                    dropIns.putIfAbsent(file.getFileName(), file);
                }
            }
        }
        return new ArrayList<>(dropIns.values());
    }

    /// Whether it is neither missing nor masked.
    boolean canRun(String unit) {
        return find(unit).filter(file -> file.toFile().length() > 0).isPresent();
    }

    private Optional<Path> find(String unit) {
        return findFile(unit).or(() -> findFile(template(unit)));
    }

    private Optional<Path> findFile(String file) {
        return DIRECTORIES.stream().map(directory -> root.resolve(directory).resolve(file)).filter(Files::exists)
                .findFirst();
    }

    /// The links by which one unit pulls in another.
    private List<Path> wantedIn(List<String> directories) throws IOException {
        var links = new ArrayList<Path>();
        for (var directory : directories) {
            for (var wants : list(root.resolve(directory), "*.{wants,requires,upholds}")) {
                list(wants, "*").stream().filter(Files::isSymbolicLink).forEach(links::add);
            }
        }
        return links;
    }

    private static List<Path> list(Path directory, String glob) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        var files = new ArrayList<Path>();
        try (var entries = Files.newDirectoryStream(directory, glob)) {
            entries.forEach(files::add);
        } catch (NoSuchFileException removed) {
            return List.of();
        }
        files.sort(null);
        return files;
    }

    static String stem(String unit) {
        return unit.substring(0, Math.max(0, unit.lastIndexOf('.')));
    }

    static String instance(String unit) {
        int at = stem(unit).indexOf('@');
        return at < 0 ? "" : stem(unit).substring(at + 1);
    }

    private static String template(String unit) {
        return unit.replace("@" + instance(unit) + ".", "@.");
    }

    private static RefusedException lacking(String unit, String words) {
        return RefusedException.lacking(words, "unit", unit);
    }
}
