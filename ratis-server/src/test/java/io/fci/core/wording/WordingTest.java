package io.fci.core.wording;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.consensus.codec.StateDigest;
import io.fci.core.state.Event;
import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.Quota;
import io.fci.core.state.Sorted;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WordingTest {
    private static final Object[] MARKERS = IntStream.range(0, 10).mapToObj(index -> "<" + index + ">").toArray();

    /// A failure here means that this release would store other text than an earlier one in a mixed cluster.
    @Test
    void theLegacyCatalogueIsFrozen() {
        var catalogue = withLegacyText().map(code -> code + "=" + code.of(MARKERS).legacyText()).sorted()
                .collect(Collectors.joining("\n"));
        assertThat(HexFormat.of().formatHex(StateDigest.sha256(catalogue.getBytes(UTF_8))))
                .isEqualTo("fafc7fe69652dc7a130bdf00c0f6c7fbc3ce0456a1f2a2fe8495d5299e9b0bf5");
    }

    @Test
    void theCurrentWordingKeepsEveryArgument() {
        assertThat(withLegacyText()).isNotEmpty().allSatisfy(code -> assertThat(markers(Wording.of(code.of(MARKERS))))
                .as(code.name()).isEqualTo(markers(code.of(MARKERS).legacyText())));
    }

    @Test
    void anUnknownCodeShowsItsNameAndArguments() {
        var newer = new Message.Coded("DISK_FULL", List.of(Message.text("sda"), MessageCode.NODE.of("n1")));
        assertThat(Wording.of(MessageCode.DETAIL.of(newer))).isEqualTo(": DISK_FULL(sda, node n1)");
    }

    @Test
    void aMissingArgumentIsMarked() {
        assertThat(Wording.of(MessageCode.RESOURCE_OF.of("db"))).isEqualTo("db of ?");
    }

    @Test
    void freeTextIsNotATemplate() {
        assertThat(Wording.of(MessageCode.RESOURCE_OF.of("{1} $0 \\", "{*}"))).isEqualTo("{1} $0 \\ of {*}");
    }

    @Test
    void shorteningKeepsTheShortArguments() {
        var message = MessageCode.RESOURCE_OF.of("x".repeat(10_000), "sql").within(300);
        assertThat(message.length()).isBetween(200, 300);
        assertThat(Wording.of(message)).startsWith("xxx").endsWith("... of sql");
    }

    @Test
    void shorteningCutsLongLists() {
        var message = MessageCode.CLAUSES.join(Collections.nCopies(10_000, MessageCode.NODE.of("n1"))).within(1_000);
        assertThat(message.length()).isBetween(500, 1_000);
        assertThat(Wording.of(message)).startsWith("node n1; node n1").endsWith("node n1; ...");
    }

    @Test
    void aRenderedEventStaysWithinItsLimit() {
        var full = MessageCode.GROUP_CUT_OFF.of("sql", "n1", "x".repeat(Quota.MAX_EVENT_CHARACTERS));
        assertThat(Wording.of(event(full))).hasSize(Quota.MAX_EVENT_CHARACTERS).endsWith("...");
    }

    @Test
    void anEventOfAnEarlierLevelIsShownAsItWasStored() {
        var text = "x".repeat(2 * Quota.MAX_EVENT_CHARACTERS);
        assertThat(Wording.of(event(Message.text(text)))).isEqualTo(text);
    }

    private static Event event(Message message) {
        return new Event(1, 0, 0, Event.Severity.INFO, "SOMETHING", "cluster", Optional.empty(), message,
                OptionalLong.empty(), Sorted.empty());
    }

    private static Stream<MessageCode> withLegacyText() {
        return Stream.of(MessageCode.values()).filter(code -> !code.of().legacyText().equals(code + "()"));
    }

    private static List<String> markers(String text) {
        return Pattern.compile("<\\d>").matcher(text).results().map(MatchResult::group).distinct().sorted().toList();
    }
}
