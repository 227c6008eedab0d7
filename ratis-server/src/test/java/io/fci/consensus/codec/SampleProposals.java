package io.fci.consensus.codec;

import io.fci.core.CoreRandom;
import io.fci.proto.journal.EntryProto;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/// A fixed sample of generated proposals, in which each element of the schema occurs several times.
///
/// @param missing the elements that the generator does not produce
record SampleProposals(List<EntryProto.Proposal> messages, Set<String> missing) {
    private static final int MIN_CANDIDATES = 2_000;
    private static final int MAX_CANDIDATES = 30_000;
    private static final int OCCURRENCES = 3;

    static final SampleProposals GENERATED = generate();

    private static SampleProposals generate() {
        var missing = LogSchema.declared(EntryProto.Proposal.getDescriptor());
        missing.removeIf(LogSchema::isOnlyInSnapshots);
        var random = new CoreRandom(new Random(1));
        var messages = new ArrayList<EntryProto.Proposal>();
        // By command, because two commands that share a message each have their own needs().
        var counts = new HashMap<Class<?>, Map<String, Integer>>();
        for (int i = 0; i < (missing.isEmpty() ? MIN_CANDIDATES : MAX_CANDIDATES); i++) {
            var proposal = random.proposal();
            var message = EntryCodec.encode(proposal);
            var ofCommand = counts.computeIfAbsent(proposal.command().getClass(), _ -> new HashMap<>());
            boolean wanted = false;
            for (var element : LogSchema.used(message)) {
                wanted |= ofCommand.merge(element, 1, Integer::sum) <= OCCURRENCES;
                missing.remove(element);
            }
            if (wanted) {
                messages.add(message);
            }
        }
        return new SampleProposals(List.copyOf(messages), missing);
    }
}
