package io.fci.api.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LabelSelectorTest {
    private static final Map<String, String> LABELS = Map.of("team", "orders", "example.com/tier", "db", "blank", "",
            "in", "notin");

    private static Malformed error(String text) {
        return catchThrowableOfType(Malformed.class, () -> LabelSelector.parse("f", text));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                     | true
            ' '                                    | true
            team=orders                            | true
            ' team == orders '                     | true
            team=Orders                            | false
            team!=orders                           | false
            team!=billing                          | true
            missing!=x                             | true
            team                                   | true
            missing                                | false
            !team                                  | false
            ! missing                              | true
            team in (billing, orders)              | true
            team in(billing)                       | false
            missing in (x)                         | false
            team notin (billing,orders)            | false
            missing notin (x)                      | true
            blank=                                 | true
            missing=                               | false
            team=,blank                            | false
            blank in ()                            | true
            team in ()                             | false
            blank in (a,)                          | true
            in in (notin)                          | true
            team,example.com/tier=db,!missing      | true
            team=orders,team=billing               | false
            """)
    void selectsLikeKubernetes(String text, boolean matches) {
        assertThat(LabelSelector.parse("f", text).matches(LABELS)).isEqualTo(matches);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            =a          | 1
            ,           | 1
            a,          | 3
            a b         | 3
            a=b c       | 5
            a===b       | 4
            a="b"       | 3
            !a=b        | 3
            !           | 2
            a>1         | 2
            a in b      | 6
            a in (b     | 8
            a in (b c)  | 9
            a in ((b))  | 7
            a inn (b)   | 3
            a,-b        | 3
            """)
    void anErrorNamesItsPosition(String text, String position) {
        var refusal = error(text).refusal();
        assertThat(refusal.facts()).containsEntry("position", position);
        assertThat(refusal.message()).contains("at position " + position + ": expected ");
    }

    @Test
    void itsSizeIsBounded() {
        assertThat(LabelSelector.parse("f", "a" + ",a".repeat(63)).requirements()).hasSize(64);
        assertThat(error("a" + ",a".repeat(64))).hasMessageContaining("at most 64 requirements");
        assertThat(error("a=" + "b".repeat(257))).hasMessageContaining("at most 256 characters");
        assertThat(error(" ".repeat(4_097))).hasMessageContaining("the maximum is 4096");
    }
}
