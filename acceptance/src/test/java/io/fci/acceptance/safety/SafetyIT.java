package io.fci.acceptance.safety;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

/// Every case, or those that were asked for: `./scripts/dev acceptance safety [--runs N] [--case NAME] [--seed N]`.
/// `-Dsafety.sample=N` plays only N of them, chosen by the seed.
@Tag("safety")
@TestInstance(Lifecycle.PER_CLASS)
class SafetyIT {
    private final Played played = new Played();

    @TestFactory
    Stream<DynamicTest> neverTwoOwners() {
        long seed = Long.getLong("safety.seed", new Random().nextLong(1_000_000));
        var cases = Cases.named(System.getProperty("safety.case", ""));
        var sample = new ArrayList<>(cases);
        Collections.shuffle(sample, new Random(seed));
        var chosen = sample.stream().limit(Integer.getInteger("safety.sample", cases.size())).toList();
        return played.tests(cases.stream().filter(chosen::contains).toList(), Integer.getInteger("safety.runs", 1),
                seed);
    }

    @AfterAll
    void table() {
        played.finish();
    }
}
