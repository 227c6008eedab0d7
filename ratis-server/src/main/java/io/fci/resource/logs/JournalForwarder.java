package io.fci.resource.logs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies new lines of the output files to journald. The guard keeps writing to the files, so a stalled journald delays
/// no process. For one thread.
public final class JournalForwarder {
    public static final Path SOCKET = Path.of("/run/systemd/journal/stdout");

    private static final Logger LOG = LoggerFactory.getLogger(JournalForwarder.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);
    /// For one resource in one interval. Lines that fall behind by more than the rotated file are lost.
    private static final int MAX_BYTES = 64 << 10;
    private static final String SUFFIX = ".log";
    private static final int INFO = 6;

    private final Path directory;
    private final Path socket;
    private final Map<Path, Place> places = new HashMap<>();
    private boolean started;
    private boolean failing;

    public JournalForwarder(Path data, Path socket) {
        this.directory = data.resolve("output");
        this.socket = socket;
    }

    /// @return the time until the next call
    public Duration run() {
        try {
            var files = files();
            places.keySet().retainAll(files);
            for (var file : files) {
                forward(file);
            }
            started = true;
            failing = false;
        } catch (IOException | UncheckedIOException e) {
            if (!failing) {
                LOG.warn("Cannot forward the output of resources to journald, will retry: error={}", e.toString());
            }
            failing = true;
        }
        return INTERVAL;
    }

    private Set<Path> files() throws IOException {
        if (!Files.isDirectory(directory)) {
            return Set.of();
        }
        try (var found = Files.find(directory, 2,
                (path, attributes) -> attributes.isRegularFile() && path.toString().endsWith(SUFFIX))) {
            return found.collect(Collectors.toSet());
        }
    }

    private void forward(Path path) throws IOException {
        var group = path.getParent().getFileName().toString();
        var name = path.getFileName().toString();
        var resource = name.substring(0, name.length() - SUFFIX.length());
        var file = new OutputFile(directory, group, resource);
        var end = file.end();
        // An earlier daemon has forwarded the lines that exist at the start.
        var from = places.computeIfAbsent(path, _ -> started ? new Place(0, end.cut()) : end);
        if (from.equals(end)) {
            return;
        }
        var part = file.next(from, MAX_BYTES, false);
        if (!part.lines().isEmpty()) {
            send(group + "/" + resource, part.lines());
        }
        places.put(path, part.next());
    }

    /// The header is that of sd_journal_stream_fd(3): identifier, unit, priority and four flags.
    private void send(String identifier, List<String> lines) throws IOException {
        var text = StandardCharsets.UTF_8
                .encode(identifier + "\n\n" + INFO + "\n0\n0\n0\n0\n" + String.join("\n", lines) + "\n");
        try (var stream = SocketChannel.open(StandardProtocolFamily.UNIX); var selector = Selector.open()) {
            // A Unix socket connects at once, or fails if the listener's backlog is full.
            stream.configureBlocking(false).register(selector, SelectionKey.OP_WRITE);
            stream.connect(UnixDomainSocketAddress.of(socket));
            while (text.hasRemaining()) {
                if (stream.write(text) == 0 && selector.select(_ -> {}, WRITE_TIMEOUT.toMillis()) == 0) {
                    throw new IOException("journald read nothing for " + WRITE_TIMEOUT.toSeconds() + " s");
                }
            }
        }
    }
}
