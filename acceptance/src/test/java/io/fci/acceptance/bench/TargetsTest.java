package io.fci.acceptance.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.acceptance.bench.Results.Cell;
import io.fci.acceptance.bench.Targets.Limit;
import java.util.List;
import org.junit.jupiter.api.Test;

class TargetsTest {
    private final Results results = new Results();
    private final Targets targets = new Targets(results);

    @Test
    void aFigureMayBeATenthWorseThanTheRelease() {
        both("time", 110, 100);
        both("longer time", 111, 100);
        both("rate", 90, 100);
        both("lower rate", 89, 100);
        both("size of the trial", 200, 100);
        targets.againstRelease(measure -> measure.endsWith("time"), measure -> measure.endsWith("rate"));
        assertThat(verdicts()).containsExactly("1.100 | at most 1.10 | met |", "1.110 | at most 1.10 | **missed** |",
                "0.900 | at least 0.90 | met |", "0.890 | at least 0.90 | **missed** |");
    }

    @Test
    void onlyZeroIsAsGoodAsZero() {
        both("none lost", 0, 0);
        both("one lost", 1, 0);
        targets.againstRelease(_ -> true, _ -> false);
        assertThat(verdicts()).containsExactly("1.000 | at most 1.10 | met |",
                "Infinity | at most 1.10 | **missed** |");
    }

    @Test
    void oneBadSampleMissesATargetForTheWorst() {
        List.of(700, 900, 700).forEach(millis -> results.add("outage", "FCI", millis));
        List.of(50_000, 49_999, 50_000).forEach(count -> results.add("reset", "FCI", count));
        targets.worst("slowest", new Cell("outage", "FCI"), 600, Limit.atMost(1.4));
        targets.worst("fewest", new Cell("reset", "FCI"), 50_000, Limit.atLeast(1));
        assertThat(verdicts()).containsExactly("1.500 | at most 1.40 | **missed** |",
                "1.000 | at least 1.00 | **missed** |");
    }

    private void both(String measure, double current, double release) {
        results.add(measure, "FCI", current);
        results.add(measure, Build.releaseSubject("FCI"), release);
    }

    private List<String> verdicts() {
        return targets.table().lines().skip(2).map(row -> row.split(" \\| ", 4)[3]).toList();
    }
}
