package io.fci.dns.update;

import io.fci.config.DurableFiles;
import io.fci.config.NodeConfig.DnsUpdate;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The names that may have records at the external server, kept in a file so that a removal outlasts a reboot. A
/// deleted group has no owner, so every node keeps such a list and removes the records; all but the first find nothing
/// to do. For one thread.
final class NameLedger {
    static final String FILE = "dns-names";
    /// Beyond this, the oldest names that no group has are forgotten.
    static final int MAX_FORMER_NAMES = 20_000;

    private static final Logger LOG = LoggerFactory.getLogger(NameLedger.class);
    private static final Pattern LINE = Pattern
            .compile("((?:[a-z0-9_-]{1,63}\\.)++[a-z0-9_-]{1,63}) (\\p{Graph}{1,64})");
    private static final int MAX_LINE_LENGTH = 320;
    private static final long MAX_FILE_BYTES = 64 << 20;
    private static final Duration MAX_SAVE_WAIT = Duration.ofMillis(100);

    private final Path file;
    private final SequencedSet<Entry> entries = new LinkedHashSet<>();
    private final Executor writer;
    private final Semaphore writing = new Semaphore(1);
    private boolean unsaved;
    private volatile Optional<String> failure = Optional.empty();

    /// @param group the uid of the group that has or had the name
    record Entry(String name, String group) {}

    /// A damaged file must not keep the node from starting: the other nodes have the same list.
    NameLedger(Path data, Executor writer) {
        this.writer = writer;
        file = data.resolve(FILE);
        try {
            if (Files.size(file) > MAX_FILE_BYTES) {
                throw new IOException("it is larger than " + MAX_FILE_BYTES + " bytes");
            }
            for (var line : Files.readAllLines(file, StandardCharsets.ISO_8859_1)) {
                parse(line).ifPresentOrElse(entries::add,
                        () -> LOG.warn("Ignoring a damaged line in the list of DNS names: file={}", file));
            }
        } catch (NoSuchFileException e) {
            LOG.debug("No DNS names are recorded yet");
        } catch (IOException e) {
            LOG.warn("Cannot read the list of DNS names: file={} error={}", file, e.toString());
        }
    }

    private static Optional<Entry> parse(String line) {
        return Optional.of(line).filter(text -> text.length() <= MAX_LINE_LENGTH).map(LINE::matcher)
                .filter(found -> found.matches() && found.group(1).length() <= DnsUpdate.LONGEST_NAME)
                .map(found -> new Entry(found.group(1), found.group(2)));
    }

    /// @param present the names that groups have, each with the group's uid
    /// @return the names that their groups no longer have, oldest first
    List<Entry> update(Map<String, String> present) {
        present.forEach((name, group) -> unsaved |= entries.add(new Entry(name, group)));
        var former = entries.stream().filter(entry -> !entry.group().equals(present.get(entry.name()))).toList();
        int excess = Math.max(0, former.size() - MAX_FORMER_NAMES);
        for (var entry : former.subList(0, excess)) {
            LOG.warn("Too many DNS names wait for removal; remove this one by hand: name={}", entry.name());
            remove(entry);
        }
        return former.subList(excess, former.size());
    }

    void remove(Entry entry) {
        unsaved |= entries.remove(entry);
    }

    /// Writes the file if the list has changed. Waits only briefly, because a stalled disk must not hold back the
    /// records of a group that has failed over.
    ///
    /// @return a warning if the last write failed
    Optional<String> save() throws InterruptedException {
        if ((unsaved || failure.isPresent()) && writing.tryAcquire()) {
            unsaved = false;
            var lines = entries.stream().map(entry -> entry.name() + " " + entry.group() + "\n")
                    .collect(Collectors.joining());
            writer.execute(() -> write(lines));
            awaitWrite(MAX_SAVE_WAIT);
        }
        return failure;
    }

    void awaitWrite(Duration maxWait) throws InterruptedException {
        if (writing.tryAcquire(maxWait.toMillis(), TimeUnit.MILLISECONDS)) {
            writing.release();
        }
    }

    private void write(String lines) {
        try {
            DurableFiles.write(file, lines.getBytes(StandardCharsets.US_ASCII));
            failure = Optional.empty();
        } catch (IOException e) {
            failure = Optional
                    .of("cannot write " + file + ", so the records of a deleted group may stay at the name server"
                            + " after a reboot: " + e.getClass().getSimpleName());
        } finally {
            writing.release();
        }
    }
}
