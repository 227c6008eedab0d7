package io.fci.core;

import io.fci.consensus.codec.EntryCodec;
import io.fci.consensus.codec.OutcomeCodec;
import io.fci.consensus.codec.StateDigest;
import io.fci.core.command.Entry;
import io.fci.core.command.Outcome;
import io.fci.core.state.State;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/// What one release decided: of each entry of a log the outcomes and the digest of the state after it.
///
/// @param log what the log is about
/// @param level the feature level that it begins with
record Decisions(String log, int level, List<Decision> decisions) {
    private static final int LONGEST = 100;
    private static final int RANDOM_LOGS = 30;
    private static final int MIXED_LOGS = 16;

    Decisions {
        decisions = List.copyOf(decisions);
    }

    record Decision(Entry entry, List<Outcome> outcomes, String state) {}

    static List<Decisions> read(Path file) throws IOException {
        var all = new ArrayList<Decisions>();
        try (var in = new DataInputStream(new GZIPInputStream(Files.newInputStream(file)))) {
            for (int logs = in.readInt(); logs > 0; logs--) {
                var name = in.readUTF();
                int level = in.readInt();
                var decisions = new ArrayList<Decision>();
                for (int entries = in.readInt(); entries > 0; entries--) {
                    decisions.add(new Decision(EntryCodec.decodeEntry(in.readNBytes(in.readInt())),
                            OutcomeCodec.decodeOutcomes(in.readNBytes(in.readInt())), in.readUTF()));
                }
                all.add(new Decisions(name, level, decisions));
            }
        }
        return all;
    }

    /// Records what this program decides in every scenario and in random logs. Run once for each release, by that release, with the
    /// file as its argument; never again for the same one.
    public static void main(String[] args) throws IOException {
        var logs = new ArrayList<Decisions>();
        for (var scenario : Scenario.in(Path.of("../fci-core/src/test/resources/scenarios"))) {
            var stage = scenario.play();
            logs.add(of(scenario.name(), stage.beginning(), stage.entries()));
        }
        for (int seed = 0; seed < RANDOM_LOGS; seed++) {
            logs.add(of("random " + seed, State.EMPTY,
                    CommandSequences.of(3 + seed % 3, new Random(seed).longs(LONGEST).boxed().toList()).entries()));
        }
        for (int seed = 0; seed < MIXED_LOGS; seed++) {
            logs.add(of("mixed " + seed, State.EMPTY, MixedLog.of(seed).entries()));
        }
        try (var out = new DataOutputStream(
                new BufferedOutputStream(new GZIPOutputStream(Files.newOutputStream(Path.of(args[0])))))) {
            out.writeInt(logs.size());
            for (var log : logs) {
                log.write(out);
            }
        }
    }

    private static Decisions of(String name, State beginning, List<Entry> entries) {
        var decisions = new ArrayList<Decision>();
        var state = beginning;
        for (var entry : entries) {
            var applied = Cluster.apply(state, entry);
            state = applied.state();
            decisions.add(new Decision(entry, applied.outcomes(), digest(state)));
        }
        return new Decisions(name, beginning.featureLevel(), decisions);
    }

    private void write(DataOutputStream out) throws IOException {
        out.writeUTF(log);
        out.writeInt(level);
        out.writeInt(decisions.size());
        for (var decision : decisions) {
            var entry = EntryCodec.encode(decision.entry());
            out.writeInt(entry.length);
            out.write(entry);
            var outcomes = OutcomeCodec.encode(decision.outcomes());
            out.writeInt(outcomes.length);
            out.write(outcomes);
            out.writeUTF(decision.state());
        }
    }

    /// So much of it that two states never have the same by chance.
    static String digest(State state) {
        return StateDigest.of(state).hex().substring(0, 16);
    }
}
