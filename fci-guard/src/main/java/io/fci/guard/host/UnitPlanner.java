package io.fci.guard.host;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Decides from the unit files which services a resource contains, and with which limits they run.
public final class UnitPlanner {
    private static final String ON_SUCCESS = "OnSuccess";
    private static final List<String> STARTING_KEYS = List.of(ON_SUCCESS, "OnFailure", "Wants", "Requires", "BindsTo",
            "Upholds");
    /// A template that names itself with `%n` has no end.
    private static final int MAX_SERVICES = 16;
    private static final int MAX_SETTING_CHARACTERS = 40_000;
    private static final int MAX_NOTES = 32;

    private final UnitFiles files;
    private final List<String> claimed;

    /// @param claimed the units that are resources of any group
    public UnitPlanner(Path root, List<String> claimed) {
        this.claimed = claimed;
        this.files = new UnitFiles(root);
    }

    /// The resource's service. For a job, also those that follow it by `OnSuccess=`, unless other units use them.
    public List<String> services(String resource) throws IOException {
        var first = files.service(resource);
        var services = resource.endsWith(".service") ? List.of(first) : chain(first, Set.of());
        if (services.size() == 1) {
            return services;
        }
        var users = usersOf(services);
        var shared = new HashSet<String>();
        for (var other : claimed) {
            shared.add(files.service(other));
        }
        while (true) {
            var chain = chain(first, shared);
            // A step that leaves the chain becomes an outside user of the later ones.
            if (!shared.addAll(chain.stream().skip(1).filter(step -> !chain.containsAll(users.get(step))).toList())) {
                return chain;
            }
        }
    }

    private List<String> chain(String first, Set<String> excluded) throws IOException {
        var chain = new ArrayList<>(List.of(first));
        for (int i = 0; i < chain.size(); i++) {
            for (var next : named(chain.get(i), files.sectionWithAliases(chain.get(i), "Unit"), List.of(ON_SUCCESS))) {
                if (chain.size() < MAX_SERVICES && !chain.contains(next) && !excluded.contains(next)
                        && canContain(next)) {
                    chain.add(next);
                }
            }
        }
        return chain;
    }

    private boolean canContain(String unit) throws IOException {
        return unit.endsWith(".service") && !unit.contains("%") && files.canRun(unit)
                && !UnitFiles.TRUE.matcher(files.setting(unit, "Service", "RemainAfterExit")).matches();
    }

    /// A template counts as a user of what all its instances name.
    private Map<String, Set<String>> usersOf(List<String> services) throws IOException {
        var users = new HashMap<String, Set<String>>();
        services.forEach(service -> users.put(service, new HashSet<>()));
        var names = files.names();
        names.addAll(services);
        for (var name : names) {
            for (var used : named(name, files.section(name, "Unit"), STARTING_KEYS)) {
                addUser(users, used, name);
            }
        }
        for (var link : files.links()) {
            addUser(users, link.getFileName().toString(), UnitFiles.stem(link.getParent().getFileName().toString()));
        }
        return users;
    }

    /// A timer, path or socket uses its service only if something starts it in turn.
    private void addUser(Map<String, Set<String>> users, String used, String user) throws IOException {
        var triggered = files.target(used);
        var known = users.get(triggered.orElse(used));
        if (known != null) {
            known.add(triggered.isPresent() ? used : files.resolveAlias(user));
        }
    }

    private Set<String> named(String unit, UnitSection section, List<String> keys) throws IOException {
        // systemd completes a template with the unit's instance, or else with its name.
        var instance = unit.contains("@") ? UnitFiles.instance(unit) : UnitFiles.stem(unit);
        var names = new TreeSet<String>();
        for (var word : keys.stream().flatMap(key -> section.words(key).stream()).toList()) {
            var name = UnitFiles.expand(word, unit).replace("@.", "@" + instance + ".");
            if (name.matches("[\\w:.@%\\\\-]{1,240}\\.[a-z]{1,9}")) {
                names.add(files.resolveAlias(name));
            }
        }
        return names;
    }

    /// The answer to [io.fci.guard.protocol.ProbeRequest.PlanUnit].
    public List<String> plan(String resource) throws IOException {
        var services = services(resource);
        var lines = new ArrayList<String>();
        var notes = new LinkedHashSet<String>();
        int room = MAX_SETTING_CHARACTERS;
        for (var service : services) {
            lines.add("service " + service);
            var limits = new SliceLimits(files, service);
            var settings = limits.settings.stream().map(line -> "setting " + service + " " + line).toList();
            room -= String.join("\n", settings).length();
            if (room >= 0) {
                lines.addAll(settings);
            } else if (!settings.isEmpty()) {
                notes.add("lost " + service + " the limits of its slices, which are too long");
            }
            limits.lost.forEach(limit -> notes.add("lost " + service + " " + limit));
        }
        for (var unit : Stream.concat(Stream.of(resource), services.stream()).distinct().toList()) {
            outside(unit, services).forEach((other, key) -> notes.add("outside " + other + " " + key + "="));
        }
        notes.stream().limit(MAX_NOTES).forEach(lines::add);
        return lines;
    }

    /// The units that this one starts outside the group, each with the key that names it.
    private Map<String, String> outside(String unit, List<String> services) throws IOException {
        var found = new TreeMap<String, String>();
        var section = files.sectionWithAliases(unit, "Unit");
        for (var key : STARTING_KEYS) {
            named(unit, section, List.of(key)).stream()
                    .filter(other -> other.endsWith(".service") || key.startsWith("On"))
                    .forEach(other -> found.putIfAbsent(other, key));
            for (var link : files.links(unit + "." + key.toLowerCase(Locale.ROOT))) {
                found.putIfAbsent(link.getFileName().toString(), key);
            }
        }
        found.keySet().removeIf(other -> services.contains(other) || !(other.contains("%") || files.canRun(other)));
        return found;
    }
}
