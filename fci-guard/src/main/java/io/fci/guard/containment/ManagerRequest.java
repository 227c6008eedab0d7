package io.fci.guard.containment;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The command line of a client that asks systemd or Docker to start something. These managers do not record who
/// asked, so a match with a new unit is a reason to fail the resource, but never to kill the unit.
///
/// @param words the arguments, without the program
/// @param directory the client's working directory
record ManagerRequest(Client client, List<String> words, String directory) {
    enum Client {
        SYSTEMD_RUN, SYSTEMCTL, DOCKER, COMPOSE, MACHINECTL, AT;

        static Optional<Client> named(String program) {
            return Optional.ofNullable(switch (program) {
                case "systemd-run", "run0" -> SYSTEMD_RUN;
                case "systemctl" -> SYSTEMCTL;
                case "docker" -> DOCKER;
                case "docker-compose" -> COMPOSE;
                case "machinectl" -> MACHINECTL;
                case "at" -> AT;
                default -> null;
            });
        }
    }

    /// @param composeFiles empty unless Compose has created it
    record Container(String id, String name, String image, String composeDirectory, List<String> composeFiles) {}

    private static final Set<String> START_VERBS = Set.of("start", "restart", "reload-or-restart", "run", "up");
    private static final Set<String> ENABLE_VERBS = Set.of("enable", "reenable");
    /// Options with which systemd-run creates a timer, path or socket unit.
    private static final List<String> TRIGGER_OPTIONS = List.of("--on-", "--timer-property", "--path-property",
            "--socket-property");
    private static final List<String> TRIGGER_SUFFIXES = List.of(".timer", ".path", ".socket");
    /// Options of systemd-run whose value may be the next word.
    private static final Set<String> WITH_VALUE = Set.of("-u", "--unit", "-p", "--property", "-E", "--setenv", "-M",
            "--machine", "--uid", "--gid", "--slice", "--description", "--working-directory", "--service-type",
            "-H", "--host", "--nice");
    private static final Set<String> AT_QUERIES = Set.of("-l", "-c", "-d", "-r", "-V");

    /// Whether the request can start a unit of this kind at all.
    boolean mayStart(String unit) {
        boolean ofDocker = client == Client.DOCKER || client == Client.COMPOSE;
        return mayStartAny() && (ofDocker ? ServiceManagers.containerOf(unit).isPresent() : unit.endsWith(".service"));
    }

    boolean mayStartAny() {
        return switch (client) {
            case SYSTEMD_RUN -> !words.contains("--scope") && !isForUserManager() && !setsTimer();
            case SYSTEMCTL -> hasStartVerb() && !isForUserManager();
            case DOCKER, COMPOSE -> hasStartVerb();
            case MACHINECTL, AT -> false;
        };
    }

    /// The problem and its remedy, if the request starts something that FCI can neither find nor stop.
    Optional<String> untracked() {
        boolean untracked = switch (client) {
            // Podman runs the health checks of its containers through timers, and removes them itself.
            case SYSTEMD_RUN -> setsTimer()
                    ? !words.contains("healthcheck")
                    : isForUserManager() && !words.contains("--scope");
            case SYSTEMCTL -> (isForUserManager() || startsJobs()) && hasStartVerb();
            case DOCKER, COMPOSE -> false;
            case MACHINECTL -> words.contains("shell") || words.contains("start");
            case AT -> Collections.disjoint(words, AT_QUERIES);
        };
        if (!untracked) {
            return Optional.empty();
        }
        var manager = switch (client) {
            case AT -> "at";
            case MACHINECTL -> "machinectl";
            case SYSTEMD_RUN, SYSTEMCTL, DOCKER, COMPOSE -> setsTimer() || startsJobs()
                    ? "a systemd timer, path or socket unit"
                    : "systemd --user";
        };
        return Optional.of("has started work through " + manager + ", outside the lease, and FCI cannot stop it;"
                + " run the program directly or as a systemd_unit. To move the group, take it offline and stop that"
                + " work");
    }

    /// Whether it names a unit whose jobs go on after the unit has stopped, so that a stop action does not end them.
    boolean startsJobs() {
        return client == Client.SYSTEMCTL && words.stream().anyMatch(word -> TRIGGER_SUFFIXES.stream()
                .anyMatch(suffix -> word.endsWith(suffix) && !SharedServices.includesUnit(word.replace(suffix, ""))));
    }

    private boolean isForUserManager() {
        return (client == Client.SYSTEMCTL ? words : leadingOptions()).contains("--user");
    }

    /// The options of systemd-run end where the command begins.
    private List<String> leadingOptions() {
        int i = 0;
        while (i < words.size() && words.get(i).startsWith("-")) {
            i += WITH_VALUE.contains(words.get(i)) ? 2 : 1;
        }
        return words.subList(0, Math.min(i, words.size()));
    }

    private boolean hasStartVerb() {
        return !Collections.disjoint(words, START_VERBS)
                || (words.contains("--now") && !Collections.disjoint(words, ENABLE_VERBS));
    }

    /// Such a client stays in the foreground, and a second unit with the same command or image is not its own.
    boolean startsOnlyOne() {
        return client == Client.SYSTEMD_RUN || (client == Client.DOCKER && words.contains("run"));
    }

    private boolean setsTimer() {
        if (client == Client.SYSTEMD_RUN) {
            for (var option : leadingOptions()) {
                for (var prefix : TRIGGER_OPTIONS) {
                    if (option.startsWith(prefix)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /// @param command of a transient service, its words joined by spaces
    boolean runs(String command) {
        var program = command.substring(0, (command + " ").indexOf(' '));
        // systemd-run resolves the program's path, and versions differ in how they quote.
        var wanted = alphanumeric(baseName(program) + command.substring(program.length()));
        for (int i = 0; i < words.size() && !wanted.isEmpty(); i++) {
            if (baseName(words.get(i)).equals(baseName(program)) && wanted.equals(
                    alphanumeric(baseName(program) + String.join("", words.subList(i + 1, words.size()))))) {
                return true;
            }
        }
        return false;
    }

    /// `postgresql` also names `postgresql@15-main.service`, which it pulls in.
    boolean names(String unit) {
        for (var name : List.of(unit, unit.replaceFirst("@.*", ".service"))) {
            if (words.contains(name) || words.contains(name.replaceFirst("\\.service$", ""))) {
                return true;
            }
        }
        return false;
    }

    boolean names(Container container) {
        if (client == Client.COMPOSE) {
            var file = option("-f").or(() -> option("--file"));
            return file.map(path -> path.startsWith("/") ? path : directory + "/" + path.replaceFirst("^\\./", ""))
                    .map(path -> container.composeFiles().contains(path))
                    .orElseGet(() -> !directory.isEmpty() && directory.equals(container.composeDirectory()));
        }
        int image = words.indexOf(container.image());
        if (words.contains("run")) {
            // What follows the image is the container's own command.
            return image >= 0 && new ManagerRequest(client, words.subList(0, image), directory).option("--name")
                    .map(container.name()::equals).orElse(true);
        }
        return words.contains(container.name())
                || words.stream().anyMatch(word -> word.length() >= 12 && container.id().startsWith(word));
    }

    private Optional<String> option(String name) {
        for (int i = 0; i < words.size(); i++) {
            if (words.get(i).startsWith(name + "=")) {
                return Optional.of(words.get(i).substring(name.length() + 1));
            }
            if (words.get(i).equals(name) && i + 1 < words.size()) {
                return Optional.of(words.get(i + 1));
            }
        }
        return Optional.empty();
    }

    /// What the resource does wrong, and the remedy.
    String problem(String unit) {
        var name = ServiceManagers.containerOf(unit).map(id -> "Docker container " + id.substring(0, 12))
                .orElse(unit.length() > 60 ? unit.substring(0, 57) + "..." : unit);
        return "has asked for " + name + ", which runs outside the lease; " + switch (client) {
            case SYSTEMD_RUN, MACHINECTL, AT -> "run the program directly or with systemd-run --scope";
            case SYSTEMCTL -> "make it a systemd_unit resource instead of calling systemctl";
            case DOCKER, COMPOSE -> "use podman, heartbeat:docker, or a systemd_unit with --cgroup-parent=fci.slice";
        };
    }

    private static String baseName(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    private static String alphanumeric(String text) {
        return text.replaceAll("[^A-Za-z0-9]", "");
    }
}
