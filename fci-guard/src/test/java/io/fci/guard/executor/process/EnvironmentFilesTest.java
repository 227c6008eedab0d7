package io.fci.guard.executor.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.guard.host.RefusedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What systemd.exec(5) says of EnvironmentFile=, sentence by sentence.
class EnvironmentFilesTest {
    @TempDir
    Path home;

    @Test
    void commentsAndLinesWithoutAnAssignmentAreLeftOut() {
        assertThat(EnvironmentFiles.parse("""
                # COLOR=red
                  ; COLOR=blue

                nothing
                COLOR=green # no comment
                2ND=x
                export B=x
                """)).isEqualTo(Map.of("COLOR", "green # no comment"));
    }

    @Test
    void anUnquotedValueKeepsWhatIsWithinAndLosesTheBlanksAround() {
        assertThat(EnvironmentFiles.parse("""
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
        assertThat(EnvironmentFiles.parse("""
                A= ' $x \\n "
                second '\s
                B=''
                """)).isEqualTo(Map.of("A", " $x \\n \"\nsecond ", "B", ""));
    }

    @Test
    void aValueInDoubleQuotesHasTheEscapesOfAShell() {
        assertThat(EnvironmentFiles.parse("""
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
