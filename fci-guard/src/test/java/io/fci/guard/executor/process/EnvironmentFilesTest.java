package io.fci.guard.executor.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.guard.host.RefusedException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What systemd.exec(5) says of EnvironmentFile=, sentence by sentence.
class EnvironmentFilesTest {
    @TempDir
    Path home;

    private final List<String> warnings = new ArrayList<>();

    private Map<String, String> parse(String text) {
        return EnvironmentFiles.parse(text, warnings::add);
    }

    @Test
    void filesAreReadAsEditorsSaveThem() throws Exception {
        var file = home.resolve("saved.env");
        for (var charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            for (var end : List.of("\n", "\r\n", "\r")) {
                Files.writeString(file, "\uFEFFA=zoë\nB=one \\\ntwo\n".replace("\n", end), charset);
                assertThat(EnvironmentFiles.read(List.of(file.toString()), warnings::add))
                        .isEqualTo(Map.of("A", "zoë", "B", "one two"));
            }
        }
        assertThat(warnings).isEmpty();
    }

    @Test
    void aDamagedValueIsReportedWithItsLineButWithoutItsText() throws Exception {
        var file = Files.writeString(home.resolve("latin1.env"), "# ë\nA='1\n2'\nSECRET=zoë\nOPEN=\"x\nB=1\n",
                StandardCharsets.ISO_8859_1);
        EnvironmentFiles.read(List.of(file.toString()), warnings::add);
        assertThat(warnings).satisfiesExactly(
                first -> assertThat(first).startsWith(file + ":4: the value of SECRET").doesNotContain("=zo"),
                second -> assertThat(second).startsWith(file + ":5: the value of OPEN"));
    }

    @Test
    void commentsAndLinesWithoutAnAssignmentAreLeftOut() {
        assertThat(parse("""
                # COLOR=red
                  ; COLOR=blue

                nothing
                COLOR=green # no comment
                2ND=x
                export B=x
                """)).isEqualTo(Map.of("COLOR", "green # no comment", "B", "x"));
        assertThat(warnings).extracting(warning -> warning.substring(0, 10)).containsExactly("4: ignored",
                "6: ignored");
    }

    @Test
    void anUnquotedValueKeepsWhatIsWithinAndLosesTheBlanksAround() {
        assertThat(parse("""
                A =  one  "two"\t\r
                B=a\\ b\\\\c\\"
                C=first \\
                second
                D=
                E=it's
                F=end\\\s
                """)).isEqualTo(Map.of("A", "one  \"two\"", "B", "a b\\c\"", "C", "first second", "D", "", "E",
                "it's", "F", "end "));
    }

    @Test
    void aValueInSingleQuotesIsItself() {
        assertThat(parse("""
                A= ' $x \\n "
                second '\s
                B=''
                """)).isEqualTo(Map.of("A", " $x \\n \"\nsecond ", "B", ""));
    }

    @Test
    void aValueInDoubleQuotesHasTheEscapesOfAShell() {
        assertThat(parse("""
                A="a \\"b\\" \\$x \\` \\\\ \\n \\
                on
                end "
                B="1"
                """)).isEqualTo(Map.of("A", "a \"b\" $x ` \\ \\n on\nend ", "B", "1"));
    }

    @Test
    void whatIsSaidLastCountsAndOneMayBeMissing() throws Exception {
        var one = Files.writeString(home.resolve("one"), "A=1\nB=1");
        var two = Files.writeString(home.resolve("two"), "B=2");
        assertThat(EnvironmentFiles.read(List.of(one.toString(), "-" + home.resolve("none"), "-" + two)))
                .isEqualTo(Map.of("A", "1", "B", "2"));
        assertThatThrownBy(() -> EnvironmentFiles.read(List.of(home.resolve("none").toString())))
                .isInstanceOf(RefusedException.class)
                .hasMessage("this node has no environment file " + home.resolve("none"));
        assertThatThrownBy(() -> EnvironmentFiles.read(List.of("/dev/zero"))).isInstanceOf(RefusedException.class)
                .hasMessageContaining("is not a regular file");
    }

    @Test
    void wildcardsAreExpandedInSortedOrder() throws Exception {
        var directory = Files.createDirectories(home.resolve("app.d/old.env")).getParent();
        Files.writeString(directory.resolve("20.env"), "B=2");
        Files.writeString(directory.resolve("10.env"), "A=1\nB=1");
        Files.writeString(directory.resolve(".hidden.env"), "C=3");
        for (var pattern : List.of("/app.d/*.env", "/*.d//?0.env", "/app.d/[12]0.env", "/app.d/{10,20}.env")) {
            assertThat(EnvironmentFiles.read(List.of("-" + home + pattern))).as(pattern)
                    .isEqualTo(Map.of("A", "1", "B", "2"));
        }
        assertThat(EnvironmentFiles.read(List.of("-" + home + "/*.none", "-" + home + "/["))).isEmpty();
        assertThatThrownBy(() -> EnvironmentFiles.read(List.of(home + "/*.none")))
                .hasMessage("this node has no environment file " + home + "/*.none");
    }
}
