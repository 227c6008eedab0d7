package io.fci.guard.host;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The settings that give a service the limits of the slices in which it would run without FCI. Each rule follows how
/// systemd.resource-control(5) combines the levels.
final class SliceLimits {
    private static final Pattern MAXIMUM = Pattern.compile("Memory(Max|High|Z?SwapMax|Limit)|TasksMax|CPUQuota");
    private static final Pattern DEVICE_MAXIMUM = Pattern.compile("IO(Read|Write)(Bandwidth|IOPS)Max");
    private static final Pattern INTERSECTED = Pattern.compile("(Startup)?Allowed(CPUs|MemoryNodes)");
    private static final Pattern ADDED = Pattern.compile("IPAddress(Allow|Deny)|IP(In|E)gressFilterPath|BPFProgram");
    private static final Pattern NO_LIMIT = Pattern.compile(".*Accounting|X-.*");
    /// The kernel checks each level's filter separately, and a unit has room for only one.
    private static final List<List<String>> FILTERS = List.of(
            List.of("DevicePolicy", "DeviceAllow", "PrivateDevices"), List.of("SocketBindAllow", "SocketBindDeny"),
            List.of("RestrictNetworkInterfaces"), List.of("CPUQuotaPeriodSec"));
    private static final Pattern AMOUNT = Pattern.compile("([0-9]+(?:\\.[0-9]+)?) *([%BKMGTPE]?)");
    private static final Pattern RANGE = Pattern.compile("([0-9]{1,4})(?:-([0-9]{1,4}))?");
    private static final Pattern SPECIFIER = Pattern.compile("%[a-zA-Z]");

    /// Lines for the section `[Service]`.
    final List<String> settings = new ArrayList<>();
    /// Such as `CPUWeight= of batch.slice`.
    final Set<String> lost = new TreeSet<>();
    private final UnitFiles files;
    private final UnitSection own;
    /// The innermost first.
    private final Map<String, UnitSection> slices = new LinkedHashMap<>();

    SliceLimits(UnitFiles files, String service) throws IOException {
        this.files = files;
        this.own = files.sectionWithAliases(service, "Service");
        // The root slice and FCI's own still contain the service.
        var name = UnitFiles.stem(sliceOf(service));
        while (!name.isEmpty() && !name.equals("-") && !name.equals("fci")) {
            slices.put(name + ".slice", files.section(name + ".slice", "Slice"));
            name = name.substring(0, Math.max(0, name.lastIndexOf('-')));
        }
        var keys = new TreeSet<String>();
        slices.values().forEach(slice -> keys.addAll(slice.assignments().keySet()));
        for (var filter : FILTERS) {
            carryFilter(filter);
            filter.forEach(keys::remove);
        }
        for (var key : keys) {
            carry(key);
        }
        if (settings.stream().anyMatch(line -> line.startsWith("Memory")) && own.last("MemoryMax").isEmpty()
                && !own.last("MemoryLimit").isEmpty()) {
            // Those settings disable the old name. A slice's lower value follows, and wins.
            settings.addFirst("MemoryMax=" + own.last("MemoryLimit"));
        }
    }

    private String sliceOf(String service) {
        var named = UnitFiles.expand(own.last("Slice"), service);
        if (SPECIFIER.matcher(named).find()) {
            lost.add("the limits of " + named);
        }
        if (named.endsWith(".slice") && !named.contains("/")) {
            return named;
        }
        return service.contains("@")
                ? "system-" + service.replaceFirst("@.*", "").replace("\\", "\\x5c").replace("-", "\\x2d") + ".slice"
                : "system.slice";
    }

    private void carry(String key) throws IOException {
        if (MAXIMUM.matcher(key).matches()) {
            carryMaximum(key);
        } else if (DEVICE_MAXIMUM.matcher(key).matches()) {
            carryDeviceMaximum(key);
        } else if (INTERSECTED.matcher(key).matches()) {
            carryIntersection(key);
        } else if (ADDED.matcher(key).matches()) {
            slices.keySet().forEach(slice -> copy(slice, key));
        } else if (!NO_LIMIT.matcher(key).matches()) {
            // Weights and protections are relative to the slice's siblings.
            slices.keySet().forEach(slice -> lose(slice, key));
        }
    }

    private void copy(String slice, String key) {
        slices.get(slice).values(key).forEach(value -> settings.add(key + "=" + UnitFiles.expand(value, slice)));
    }

    private void lose(String slice, String key) {
        if (!slices.get(slice).values(key).isEmpty()) {
            lost.add(key + "= of " + slice);
        }
    }

    private void carryFilter(List<String> keys) {
        boolean taken = hasFilter(own, keys);
        for (var slice : slices.keySet()) {
            if (hasFilter(slices.get(slice), keys)) {
                keys.forEach(taken ? key -> lose(slice, key) : key -> copy(slice, key));
                taken = true;
            }
        }
    }

    private static boolean hasFilter(UnitSection level, List<String> keys) {
        return keys.stream().anyMatch(key -> !level.last(key).matches("|auto|no|false|off|0"));
    }

    private void carryMaximum(String key) throws IOException {
        // systemd ignores the old name as soon as a unit has any of the new memory settings.
        var target = key.equals("MemoryLimit") ? "MemoryMax" : key;
        double whole = hundredPercent(target);
        double least = amount(ownMaximum(target), 1024, whole).orElse(Double.POSITIVE_INFINITY);
        for (var slice : slices.keySet()) {
            var value = maximum(slices.get(slice), target);
            var amount = amount(value, 1024, whole);
            if (amount.isEmpty()) {
                lose(slice, key);
            } else if (amount.get() < least) {
                least = amount.get();
                settings.removeIf(line -> line.startsWith(target + "="));
                settings.add(target + "=" + value);
            }
        }
    }

    private static String maximum(UnitSection level, String key) {
        return level.last(key.equals("MemoryMax") && level.last(key).isEmpty() ? "MemoryLimit" : key);
    }

    private String ownMaximum(String key) throws IOException {
        if (!key.equals("TasksMax") || !own.last(key).isEmpty()) {
            return maximum(own, key);
        }
        var configured = files.manager().last("DefaultTasksMax");
        return configured.isEmpty() ? "15%" : configured;
    }

    private double hundredPercent(String key) throws IOException {
        return switch (key) {
            case "CPUQuota" -> 100;
            case "TasksMax" -> Math.min(firstNumber("sys/kernel/pid_max"), firstNumber("sys/kernel/threads-max"));
            default -> 1024 * firstNumber("meminfo");
        };
    }

    private double firstNumber(String procFile) throws IOException {
        return Double.parseDouble(
                Files.readAllLines(files.root().resolve("proc").resolve(procFile)).getFirst().replaceAll("\\D", ""));
    }

    /// Empty if the value is not understood.
    private static Optional<Double> amount(String value, int base, double whole) {
        if (value.isEmpty() || value.equals("infinity")) {
            return Optional.of(Double.POSITIVE_INFINITY);
        }
        return Optional.of(AMOUNT.matcher(value)).filter(Matcher::matches)
                .map(parts -> Double.parseDouble(parts.group(1)) * (parts.group(2).equals("%")
                        ? whole / 100
                        : Math.pow(base, "BKMGTPE".indexOf(parts.group(2)))));
    }

    private void carryDeviceMaximum(String key) {
        var least = new HashMap<String, Double>();
        byDevice(own, key).forEach((device, value) -> amount(value, 1000, 0).ifPresent(it -> least.put(device, it)));
        slices.forEach((name, slice) -> byDevice(slice, key).forEach((device, value) -> {
            var amount = amount(value, 1000, 0);
            if (amount.isEmpty()) {
                lose(name, key);
            } else if (amount.get() < least.getOrDefault(device, Double.POSITIVE_INFINITY)) {
                least.put(device, amount.get());
                settings.add(key + "=" + device + " " + value);
            }
        }));
    }

    private static Map<String, String> byDevice(UnitSection level, String key) {
        var values = new TreeMap<String, String>();
        level.values(key).stream().map(value -> value.split("\\s+", 2))
                .forEach(parts -> values.put(parts[0], parts[parts.length - 1]));
        return values;
    }

    /// A level that has nothing in common with its parent gets the parent's set.
    private void carryIntersection(String key) {
        var allowed = new BitSet();
        for (var level : Stream.concat(Stream.of(own), slices.values().stream()).toList().reversed()) {
            var wanted = new BitSet();
            RANGE.matcher(String.join(" ", level.values(key))).results().forEach(range -> {
                int from = Integer.parseInt(range.group(1));
                int to = range.group(2) == null ? from : Integer.parseInt(range.group(2));
                wanted.set(from, Math.max(from, to + 1));
            });
            if (allowed.isEmpty()) {
                allowed.or(wanted);
            } else if (allowed.intersects(wanted)) {
                allowed.and(wanted);
            }
        }
        settings.add(key + "=");
        settings.add(key + "=" + allowed.stream().mapToObj(Integer::toString).collect(Collectors.joining(",")));
    }
}
