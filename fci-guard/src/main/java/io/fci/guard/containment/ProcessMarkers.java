package io.fci.guard.containment;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/// Recognises the descendants of a resource by two attributes that survive fork, exec, a change of user, a cleared
/// environment and the death of the parent.
///
/// The soft RLIMIT_LOCKS, which Linux does not enforce, holds a hash of the node and a serial number. Some versions of
/// pam_limits reset it, so the timer slack, slightly above its default of 50 microseconds, is a second marker. That
/// has no room for the node and is used only by a node that runs as the machine's own service.
final class ProcessMarkers {
    private static final String LOCKS = "Max file locks";
    private static final int SERIAL_BITS = 28;
    private static final int DEFAULT_SLACK = 50_000;
    private static final int SLACK_VALUES = 10_000;

    /// Stands for every origin that is gone, including those of an earlier guard.
    final OriginCgroup retired;

    private final long node;
    private final boolean useSlack;
    private final ConcurrentSkipListMap<String, OriginCgroup> byCgroup = new ConcurrentSkipListMap<>();
    private final Map<Long, OriginCgroup> byMarker = new ConcurrentHashMap<>();
    private final Consumer<Path> listener;
    private long serial;
    private int lastSlack;

    /// @param exact the marker names this node; otherwise it could be that of a node in a container of this machine
    record Match(OriginCgroup origin, boolean exact) {}

    /// @param listener see [OriginCgroup#changed]
    ProcessMarkers(Path root, boolean useSlack, Consumer<Path> listener) throws IOException {
        // The same for each guard of a node; different for equally named nodes in other cgroup namespaces.
        int hash = (root + " " + Cgroups.id(Cgroups.mountOf(root))).hashCode();
        this.node = 1L << 33 | Integer.toUnsignedLong(hash);
        this.useSlack = useSlack;
        this.listener = listener;
        this.retired = new OriginCgroup(root, 0, 0, listener);
        retired.killed = true;
    }

    synchronized OriginCgroup register(Path cgroup) {
        var origin = byCgroup.get(key(cgroup));
        if (origin == null) {
            origin = new OriginCgroup(cgroup, node << SERIAL_BITS | ++serial % (1 << SERIAL_BITS), freeSlack(),
                    listener);
            byCgroup.put(key(cgroup), origin);
            byMarker.put(origin.locksMarker, origin);
            if (origin.slackMarker != 0) {
                byMarker.put((long) origin.slackMarker, origin);
            }
        }
        return origin;
    }

    synchronized void retire(OriginCgroup origin) {
        origin.killed = true;
        byCgroup.remove(key(origin.cgroup), origin);
        byMarker.remove(origin.locksMarker, origin);
        byMarker.remove((long) origin.slackMarker, origin);
    }

    private int freeSlack() {
        for (int i = 0; useSlack && i < SLACK_VALUES; i++) {
            lastSlack = (lastSlack + 1) % SLACK_VALUES;
            int slack = DEFAULT_SLACK + lastSlack;
            if (isMarker(slack) && !byMarker.containsKey((long) slack)) {
                return slack;
            }
        }
        return 0;
    }

    /// Round values are left to administrators.
    private static boolean isMarker(long slack) {
        return slack > DEFAULT_SLACK && slack < DEFAULT_SLACK + SLACK_VALUES && slack % 5 != 0;
    }

    /// Shell builtins that mark the shell. The option for RLIMIT_LOCKS is -w in dash and -x in other shells.
    static String script(OriginCgroup origin) {
        return "{ ulimit -S -w " + origin.locksMarker + " || ulimit -S -x " + origin.locksMarker
                + (origin.slackMarker == 0 ? "" : "; echo " + origin.slackMarker + " > /proc/self/timerslack_ns")
                + "; } 2>/dev/null; ";
    }

    Optional<OriginCgroup> at(Path cgroup) {
        return Optional.ofNullable(byCgroup.get(key(cgroup)));
    }

    /// The origins in this cgroup and below it.
    List<OriginCgroup> below(Path cgroup) {
        return new ArrayList<>(byCgroup.subMap(key(cgroup), key(cgroup) + Character.MAX_VALUE).values());
    }

    boolean isEmpty() {
        return byCgroup.isEmpty();
    }

    private static String key(Path cgroup) {
        return cgroup + "/";
    }

    Optional<Match> identify(int pid) {
        var limits = ProcFiles.read(pid, "limits");
        int line = limits.indexOf(LOCKS);
        long locks = line < 0 ? 0 : leadingNumber(limits.substring(line + LOCKS.length()).stripLeading());
        if (locks >>> SERIAL_BITS == node) {
            return Optional.of(new Match(byMarker.getOrDefault(locks, retired), true));
        }
        boolean ofOtherNode = locks >>> (SERIAL_BITS + Integer.SIZE) == node >>> Integer.SIZE;
        long slack = useSlack && !ofOtherNode ? leadingNumber(ProcFiles.read(pid, "timerslack_ns")) : 0;
        return isMarker(slack)
                ? Optional.of(new Match(byMarker.getOrDefault(slack, retired), false))
                : Optional.empty();
    }

    private static long leadingNumber(String text) {
        int end = 0;
        while (end < text.length() && Character.isDigit(text.charAt(end))) {
            end++;
        }
        return end == 0 ? 0 : Long.parseUnsignedLong(text, 0, end, 10);
    }
}
