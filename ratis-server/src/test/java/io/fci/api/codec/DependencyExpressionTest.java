package io.fci.api.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceSpec.AnyOf;
import java.util.List;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DependencyExpressionTest {
    @ParameterizedTest
    @CsvSource(delimiter = '=', textBlock = """
            [a]                                 = [a]
            ([a])                               = [a]
            [a] and [b]                         = [a] and [b]
            [a] or [b]                          = [a] or [b]
            ([a] or [b])                        = [a] or [b]
            ([a] or [b]) and ([c] or [d]) and [e] = ([a] or [b]) and ([c] or [d]) and [e]
            [e]AND([a]OR[b])                    = [e] and ([a] or [b])
            '  [ a ]  And  [b-2] '              = [a] and [b-2]
            """)
    void whatIsAnAndOfOrsIsReadAndPrintedBack(String text, String printed) {
        assertThat(DependencyExpression.text(DependencyExpression.parse("f", text))).isEqualTo(printed);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '=', textBlock = """
            [a] and [b] or [c]         = put parentheses around the alternatives
            [a] or [b] and [c]         = put parentheses around the alternatives
            ([a] or [b]) or [c]        = put parentheses around the alternatives
            ([a] and [b]) or [c]       = an 'and' within parentheses
            ([a] and [b])              = an 'and' within parentheses
            (([a] or [b]))             = lacks the name of a resource
            ([a] or [b]                = has a '(' without its ')'
            [a] or [b])                = has unexpected trailing text
            [a] [b]                    = has unexpected trailing text
            [a] and                    = lacks the name of a resource
            and [a]                    = lacks the name of a resource
            ()                         = lacks the name of a resource
            a and b                    = has 'a and b' where a name in square brackets
            [a] & [b]                  = has '& [b]' where
            [a] android [b]            = has 'android [b]' where
            [A B]                      = A B
            [a                         = has '[a' where
            """)
    void anythingElseIsRefusedAndSaysWhatIsWrong(String text, String why) {
        assertThatThrownBy(() -> DependencyExpression.parse("f", text)).isInstanceOf(Malformed.class)
                .hasMessageContaining(why);
    }

    @Property
    void whatIsPrintedIsReadAgain(@ForAll("clauses") List<AnyOf> clauses) {
        assertThat(DependencyExpression.parse("f", DependencyExpression.text(clauses))).isEqualTo(clauses);
    }

    @Property
    void anyTextIsReadOrRefused(@ForAll("texts") String text) {
        try {
            assertThat(DependencyExpression.parse("f", text)).isNotEmpty();
        } catch (Malformed refused) {
            assertThat(refused).hasMessageNotContaining("\n");
        }
    }

    @Provide
    Arbitrary<List<AnyOf>> clauses() {
        return Arbitraries.strings().withCharRange('a', 'z').ofMinLength(1).ofMaxLength(8).map(ResourceName::new).list()
                .ofMinSize(1).ofMaxSize(3).map(AnyOf::new).list().ofMinSize(1).ofMaxSize(4);
    }

    @Provide
    Arbitrary<String> texts() {
        return Arbitraries.of(Stream.of("[a]", "[b]", "(", ")", " and ", " or ", " ", "[", "]", "x").toList()).list()
                .ofMinSize(1).ofMaxSize(9).map(parts -> String.join("", parts)).filter(text -> !text.isBlank());
    }
}
