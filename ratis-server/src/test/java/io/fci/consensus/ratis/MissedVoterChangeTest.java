package io.fci.consensus.ratis;

import static io.fci.consensus.ratis.ManagedLab.N1;
import static io.fci.consensus.ratis.ManagedLab.N2;
import static io.fci.consensus.ratis.ManagedLab.N3;
import static io.fci.consensus.ratis.ManagedLab.N4;
import static io.fci.consensus.ratis.ManagedLab.N5;

import io.fci.core.command.Command;
import io.fci.core.state.NodeName;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("thorough")
class MissedVoterChangeTest {
    private static final int NEVER = 20_000;

    @TempDir
    Path data;

    /// n3 misses each change. Afterwards the election needs its vote for a candidate that its log does not list.
    @ParameterizedTest
    @CsvSource({"n4, n2, n1 n3 n4, n1", "n4 n5, , n1 n2 n3 n4 n5, n1 n2", "n4 n5, n1 n2, n3 n4 n5, n4"})
    void aVoterThatMissedAChangeHelpsToElectANewVoter(String promoted, String demoted, String voters, String lost)
            throws Exception {
        try (var lab = new ManagedLab(data, NEVER)) {
            lab.join(N2, N3, N4, N5);
            lab.awaitVoters(N1, N2, N3);
            lab.kill(N3);
            lab.declareDown(N3);
            lab.accept(new Command.ChangeVoters(names(promoted), names(demoted)));
            lab.awaitVoters(names(voters).toArray(NodeName[]::new));
            for (var node : names(lost)) {
                lab.kill(node);
            }

            lab.start(N3);

            lab.verify();
        }
    }

    @Test
    void aVoterThatMissedADemotionAndPromotionElectsThatNodeUnderItsNewId() throws Exception {
        try (var lab = new ManagedLab(data, NEVER)) {
            lab.join(N2, N3, N4);
            lab.awaitVoters(N1, N2, N3);
            lab.kill(N3);
            lab.declareDown(N3);
            lab.accept(new Command.ChangeVoters(names("n4"), names("n2")));
            lab.awaitVoters(N1, N3, N4);
            lab.accept(new Command.ChangeVoters(names("n2"), names("n4")));
            lab.awaitVoters(N1, N2, N3);
            lab.kill(N1);

            lab.start(N3);

            lab.verify();
        }
    }

    private static TreeSet<NodeName> names(String words) {
        return new TreeSet<>(words == null ? List.of() : Stream.of(words.split(" ")).map(NodeName::new).toList());
    }
}
