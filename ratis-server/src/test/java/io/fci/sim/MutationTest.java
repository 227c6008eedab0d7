package io.fci.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The simulator must be able to fail: with any rule left undone it finds what the rule prevents, within a few seeds.
/// One that finds nothing any more has gone blind, however green it is. No seed is chosen for its rule;
/// `./scripts/dev sim --break all` does the same from a random first seed.
@Tag("long")
class MutationTest {
    private static final long FIRST_SEED = 700_000;
    private static final int SEEDS = 100;

    @ParameterizedTest
    @EnumSource
    void aBrokenRuleIsFound(Rule rule) {
        var options = RunOptions.breaking(Set.of(rule));
        var found = LongStream.iterate(FIRST_SEED, seed -> seed + 1).filter(options::suits).limit(SEEDS)
                .filter(seed -> Run.of(seed, options).violation().isPresent()).findFirst();
        assertThat(found).as("one of %s seeds that sees %s broken", SEEDS, rule).isPresent();
    }
}
