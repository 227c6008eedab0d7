package io.fci.guard.executor.ownership;

import io.fci.guard.host.GroupEpoch;
import io.fci.guard.host.RefusedException;
import io.fci.guard.log.Log;
import io.fci.guard.protocol.GuardCodec;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.ToGuard;
import io.fci.guard.protocol.WireException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/// The stop commands that are still owed: one for each resource whose effects outlive its processes, such as a mount.
/// A record is stored before the resource starts and removed when its command has succeeded. Thread-safe.
public final class CleanupRecords {
    /// Keeps records for the guard that follows a dead one.
    public interface Store {
        List<Long> numbers() throws IOException;

        byte[] read(long number) throws IOException;

        void write(long number, byte[] bytes) throws IOException;

        void delete(long number) throws IOException;

        /// Where an operator finds the record.
        String location(long number);
    }

    /// @param number grows in the order in which resources were started
    public record Entry(long number, HandsRequest.Examine command) {
        public GroupEpoch of() {
            return new GroupEpoch(command.claim().group(), command.claim().epoch());
        }

        public String resource() {
            return command.program().resource();
        }

        public String describe() {
            return "resource '" + resource() + "' is not cleaned up";
        }
    }

    private final Store store;
    private final Log log;
    private final NavigableMap<Long, Entry> entries = new ConcurrentSkipListMap<>();
    private final List<String> unreadable = new ArrayList<>();
    /// Never reused: the removal of an old record must not hit a new one.
    private final AtomicLong lastNumber = new AtomicLong();

    public CleanupRecords(Store store, Log log) throws IOException {
        this.store = store;
        this.log = log;
        for (long number : store.numbers()) {
            lastNumber.accumulateAndGet(number, Math::max);
            try {
                entries.put(number, new Entry(number, decode(store.read(number))));
            } catch (IOException | WireException e) {
                unreadable.add("cleanup record " + store.location(number) + " is unreadable (" + e.getMessage()
                        + "); stop what FCI left on this node by hand and remove the record, or reboot");
            }
        }
    }

    private static HandsRequest.Examine decode(byte[] bytes) throws IOException, WireException {
        if (GuardCodec.decode(ByteBuffer.wrap(bytes)) instanceof ToGuard.Request(_, HandsRequest.Examine command)) {
            return command;
        }
        throw new IOException("it holds no stop command");
    }

    /// Records the stop command of a resource that is about to start. Refused while an earlier one is owed.
    ///
    /// @param limitMillis its timeout when the guard runs it on its own
    /// @return the record to remove if nothing is started; empty if there is no stop command
    public Optional<Entry> add(GroupEpoch of, HandsRequest.Spawn program, List<String> argv, int limitMillis)
            throws IOException, RefusedException {
        var owed = find(of, program.resource());
        if (owed.isPresent()) {
            throw new RefusedException(HandsReason.ALREADY_RUNNING, owed.get().describe(),
                    Map.of("resource", program.resource()));
        }
        if (argv.isEmpty()) {
            return Optional.empty();
        }
        var entry = new Entry(lastNumber.incrementAndGet(),
                new HandsRequest.Examine(program.auxiliary(argv), limitMillis));
        store.write(entry.number(), GuardCodec.encode(new ToGuard.Request(entry.number(), entry.command())));
        entries.put(entry.number(), entry);
        return Optional.of(entry);
    }

    public void remove(Entry entry) {
        try {
            store.delete(entry.number());
        } catch (IOException e) {
            // The next guard runs the command once more, which stop commands must tolerate.
            log.warn("Cannot remove a cleanup record", "file", store.location(entry.number()), "error", e);
        }
        entries.remove(entry.number());
    }

    public boolean contains(Entry entry) {
        return entries.containsKey(entry.number());
    }

    public boolean isEmpty() {
        return entries.isEmpty() && unreadable.isEmpty();
    }

    /// The newest first.
    public List<Entry> all() {
        return List.copyOf(entries.descendingMap().values());
    }

    public List<Entry> of(GroupEpoch of) {
        return entries.descendingMap().values().stream().filter(entry -> entry.of().equals(of)).toList();
    }

    public Optional<Entry> find(GroupEpoch of, String resource) {
        return of(of).stream().filter(entry -> entry.resource().equals(resource)).findFirst();
    }

    /// A message for each record of an earlier guard that cannot be read. Its resource may still be active.
    public List<String> unreadable() {
        return List.copyOf(unreadable);
    }

    /// Refuses the release of an ownership for which a stop command is owed.
    public void requireNone(GroupEpoch of) throws RefusedException {
        var owed = of(of);
        if (!owed.isEmpty()) {
            throw StopSteps.notStopped(of, owed.getFirst().describe(), owed.getFirst().resource());
        }
    }
}
