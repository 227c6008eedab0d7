package io.fci.cli.keepalived;

import static io.fci.cli.keepalived.ImportNote.Result.LOST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// In the tables, ';' stands for a line break.
class ConfigSyntaxTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a # b;c!d;e "#" \\#                     | a;c;e "#" #
            @n1 a;@n2 b;@^n1 c;@^n2 d               | a;d
            $A=${B}x;$B=1;$A;$B=2;$A $A.y ${C}      | 1x;2x $A.y ${C}
            $M= \\;a $N \\;@n2 b \\;c;$N=1;$M       | a 1;c
            $IF=@n2;$IF a;b ${_INSTANCE}${_HASH}    | b n1#
            ~SEQ(I, 2) ~SEQ(J, 1, 0) ${I}${J}       | 11;10;21;20
            $E=32;~SEQx(I, 0xa, 0x10, $E) $I        | a;1a
            ~LST({A, B}, {1, 2}, {3, 4}) $B $A      | 2 1;4 3
            ~LST(A, x, y) $A                        | x;y
            """)
    void expands(String text, String expected) throws IOException {
        assertThat(new ConfigPreprocessor(write("k.conf", text), "n1").lines()).extracting(ConfigLine::text)
                .containsExactly(expected.split(";"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ;vrrp_instance a {;priority 1                        | 2: the block of vrrp_instance is not closed
            vrrp_instance a {;vrrp_instance b {;};}              | 1: the block of vrrp_instance is not closed
            vrrp_instance a {;};}                                | 3: '}' closes no block
            vrrp_instance {;}                                    | 1: vrrp_instance: a value is missing
            vrrp_instance a {;virtual_ipaddress 10.0.0.1;}       | 2: virtual_ipaddress needs a block
            vrrp_instance a {;notify "/a;}                       | 2: the quote
            vrrp_instance a {;priority {{ rank }};}              | 2: '{' follows no keyword
            vrrp_instance a {;priority high;}                    | 2: priority: expected a number
            vrrp_instance a {;virtual_ipaddress {;10.0.0.256;};} | 3: expected an IP address
            vrrp_instance\u00a0a {;}                             | 1: the line has the invisible character U+00A0
            hello                                                | 1: this is not a keepalived configuration
            ;include k.conf                                      | 2: includes are nested
            ;include /dev/null                                   | 2: /dev/null is not a readable file
            includea absent/*                                    | 1: includea matches no file
            $A=${A}${A};$A                                       | 2: the line is longer
            ~SEQ(I, 1, 0, 2) a                                   | 1: ~SEQ never reaches
            ~SEQ(I, 2000000000)                                  | 1: the configuration expands to more
            """)
    void namesTheMalformedLine(String text, String message) throws IOException {
        var file = write("k.conf", text).toString();
        assertThatThrownBy(() -> KeepalivedImport.of(List.of(file))).isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(file + ":" + message);
    }

    @Test
    void includesAreSortedAndResolvedInTheCopy() throws IOException {
        write("d/2.conf", "two;include {y,x}");
        write("d/1.conf", "one");
        write("d/.hidden.conf", "hidden");
        write("d/x", "x");
        write("d/y", "y");
        var text = new ConfigPreprocessor(write("k.conf", "include /etc/keepalived/d/*.conf;include absent/*"), "");
        assertThat(text.lines()).extracting(ConfigLine::text).containsExactly("one", "two", "y", "x");
        assertThat(text.notes()).filteredOn(note -> note.result() == LOST).extracting(ImportNote::line)
                .containsExactly(2);
    }

    @Test
    void commandsAreSplitTwiceAndUnescapedOnce() {
        var line = new ConfigLine(directory, 1, "script \"/bin/a 'b | c' \\x41\\101 \\\"d\\\" e\\\\f\"");
        assertThat(ScriptCall.of(new ConfigDirective(line), "").command()).containsExactly("/bin/a", "b | c", "AA",
                "\"d\"", "e\\f");
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        return Files.writeString(directory.resolve(name), text.replace(";", "\r\n"));
    }
}
