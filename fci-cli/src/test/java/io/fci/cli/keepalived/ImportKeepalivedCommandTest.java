package io.fci.cli.keepalived;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.fci.cli.Fci;
import io.fci.cli.output.Terminal;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImportKeepalivedCommandTest {
    private static final String LOSSY = "vrrp_instance A { virtual_ipaddress { 10.0.0.1 } }\nvrrp_instance a { virtual_ipaddress { 10.0.0.2 } use_vmac }";

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    Path directory;

    @Test
    void strictFailsOnALossButStillPrintsTheGroups() throws IOException {
        assertThat(run(LOSSY, "--strict", "--offline")).isEqualTo(5);
        assertThat(out.toString()).startsWith("name: a\n").contains("\n---\nname: a-2\n", "DESIRED_STATE_OFFLINE");
        assertThat(err.toString()).contains("k.conf:2: lost: use_vmac: ");
    }

    @Test
    void jsonHoldsTheGroupsAndEveryNote() throws IOException {
        assertThat(run(LOSSY, "-o", "json")).isZero();
        var document = JsonParser.parseString(out.toString()).getAsJsonObject();
        assertThat(document.getAsJsonArray("groups")).hasSize(2);
        assertThat(document.getAsJsonArray("report"))
                .extracting(note -> note.getAsJsonObject().get("result").getAsString()).contains("MAPPED", "LOST");
    }

    @Test
    void aBlockThatTwoNodesShareIsOneEntry() throws IOException {
        var text = """
                vrrp_instance a { virtual_ipaddress { 10.0.0.1 } }
                virtual_server 10.0.0.1 80 {
                  lb_algo rr
                  real_server 10.0.0.5 80 { weight 1 }
                }
                """;
        var other = Files.writeString(directory.resolve("m.conf"), text);

        assertThat(run(text, other.toString())).isZero();

        assertThat(err.toString()).containsOnlyOnce(": lost: ").contains("m.conf:2)", " 1 lost.");
    }

    @Test
    void aMalformedFilePrintsNoGroup() throws IOException {
        assertThat(run(LOSSY + "\n}")).isEqualTo(2);
        assertThat(out.toString()).isEmpty();
        assertThat(err.toString()).contains("k.conf:3: ");
    }

    private int run(String text, String... options) throws IOException {
        var file = Files.writeString(directory.resolve("k.conf"), text);
        return Fci.execute(new Terminal(new PrintWriter(out), new PrintWriter(err), false),
                Stream.concat(Stream.of("import", "keepalived", file.toString()), Stream.of(options))
                        .toArray(String[]::new));
    }
}
