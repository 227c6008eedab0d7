package io.fci.guard.executor.service;

import io.fci.guard.host.GroupEpoch;
import io.fci.guard.log.Log;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.ToDaemon;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Tracks the programs that may extend their timeout, and reports their requests to the daemon. Reports are periodic,
/// so a program cannot flood the daemon, and a new daemon learns what its predecessor knew. Thread-safe.
///
/// One-shot programs and stop commands write to a file. A NOTIFY_SOCKET would change the behaviour of the daemons that
/// they start.
public final class TimeoutExtensions {
    static final String FILE_VARIABLE = "FCI_EXTEND_TIMEOUT_FILE";
    private static final int MAX_FILE_BYTES = 32;

    private final Path directory;
    private final Consumer<ToDaemon> events;
    private final LongSupplier clock;
    private final Log log;
    private final AtomicLong numbers = new AtomicLong();
    /// Bounded by the number of running programs.
    private final Set<Tracked> tracked = ConcurrentHashMap.newKeySet();
    private volatile Runnable onUse = () -> {};

    /// @param run the run directory
    public TimeoutExtensions(Path run, Consumer<ToDaemon> events, LongSupplier clock, Log log) throws IOException {
        this.clock = clock;
        this.directory = run.resolve("extend");
        this.events = events;
        this.log = log;
        Files.createDirectories(directory,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        try (var old = Files.newDirectoryStream(directory)) {
            for (var file : old) {
                Files.deleteIfExists(file);
            }
        }
    }

    /// @param listener runs after [#isInUse] has become true, and must not block
    public void onUse(Runnable listener) {
        onUse = listener;
    }

    public boolean isInUse() {
        return !tracked.isEmpty();
    }

    /// The caller closes the result when the program has exited.
    public Tracked track(GroupEpoch of, String resource) {
        var program = new Tracked(of, resource);
        tracked.add(program);
        onUse.run();
        return program;
    }

    /// The longest extension that a program of the resource has left.
    public long remainingMillis(GroupEpoch of, String resource) {
        return tracked.stream().filter(each -> each.of.equals(of) && each.resource.equals(resource))
                .mapToLong(Tracked::remainingMillis).max().orElse(0);
    }

    /// The clock of all extensions, which pauses during a suspension.
    public LongSupplier clock() {
        return clock;
    }

    /// Called several times a second.
    public void report() {
        tracked.forEach(Tracked::report);
    }

    /// One run of one program.
    public final class Tracked {
        private final GroupEpoch of;
        private final String resource;
        private final TimeoutExtension extension = new TimeoutExtension();
        private Optional<Path> file = Optional.empty();
        private String lastWrite = "";
        private boolean reported;

        private Tracked(GroupEpoch of, String resource) {
            this.of = of;
            this.resource = resource;
        }

        TimeoutExtension extension() {
            return extension;
        }

        /// Adds the file to the program's environment, unless it runs as a user who could not write there.
        public synchronized HandsRequest.Spawn withFile(HandsRequest.Spawn program) {
            if (program.user().filter(user -> !user.equals("root") && !user.equals("0")).isPresent()) {
                return program;
            }
            file = Optional.of(directory.resolve(Long.toString(numbers.incrementAndGet())));
            var environment = new HashMap<>(program.env());
            environment.put(FILE_VARIABLE, file.get().toString());
            return new HandsRequest.Spawn(program.claim(), program.resource(), program.argv(), environment,
                    program.user(), program.directory(), program.beginning(), program.terms());
        }

        public synchronized long remainingMillis() {
            file.filter(Files::isRegularFile).ifPresent(this::read);
            return extension.remainingMillis(clock.getAsLong());
        }

        /// The modification time only tells writes apart; no deadline depends on the wall clock.
        private void read(Path from) {
            try (var in = Files.newInputStream(from)) {
                var modified = Files.getLastModifiedTime(from);
                var text = new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.US_ASCII);
                var write = modified + " " + text;
                if (text.endsWith("\n") && !write.equals(lastWrite)) {
                    lastWrite = write;
                    extension.request(text.strip(), clock.getAsLong());
                }
            } catch (IOException e) {
                log.warn("Cannot read a timeout extension", "group", of.group(), "epoch", of.epoch(),
                        "resource", resource, "error", e);
                file = Optional.empty();
            }
        }

        private synchronized void report() {
            long millis = remainingMillis();
            if (millis > 0 || reported && !extension.isRequested()) {
                events.accept(new ToDaemon.TimeoutExtended(of.group(), of.epoch(), resource, millis));
                reported = millis > 0;
            }
        }

        public synchronized void close() {
            tracked.remove(this);
            try {
                if (file.isPresent()) {
                    Files.deleteIfExists(file.get());
                }
            } catch (IOException e) {
                log.warn("Cannot remove a timeout extension file", "file", file.get(), "error", e);
            }
            file = Optional.empty();
            extension.reset();
            report();
        }
    }
}
