package io.fci.resource.ocf;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.resource.exec.Metadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Agents that work, and all the ways in which they do not.
class InstalledAgentsTest {
    @TempDir
    Path root;

    @Test
    void whatIsHiddenOrNoProgramIsNoAgent() throws IOException {
        var scripts = new OcfScripts(root);
        assertThat(scripts.installed().names()).as("nothing is installed").isEmpty();
        scripts.write("heartbeat:good", OcfScripts.GOOD);
        scripts.write("acme:disk-2.1", OcfScripts.GOOD);
        scripts.write("heartbeat:.ocf-shellfuncs", "");
        scripts.write(".hidden:good", "");
        scripts.write("heartbeat:with blank", "");
        var directory = root.resolve("resource.d");
        Files.createDirectory(directory.resolve("heartbeat/directory"));
        Files.writeString(directory.resolve("heartbeat/README"), "no program");
        Files.writeString(directory.resolve("README"), "no provider");
        Files.createSymbolicLink(directory.resolve("heartbeat/linked"), Path.of("good"));
        Files.createSymbolicLink(directory.resolve("heartbeat/broken"), Path.of("nowhere"));
        assertThat(scripts.installed().names()).containsExactly("acme:disk-2.1", "heartbeat:good", "heartbeat:linked");
        assertThat(scripts.ran()).isEmpty();
    }

    @Test
    void onlyTheAgentThatIsAskedForIsRun() throws Exception {
        var scripts = new OcfScripts(root);
        scripts.write("heartbeat:good", OcfScripts.GOOD);
        scripts.write("heartbeat:other", OcfScripts.GOOD);
        var said = Metadata.parse(scripts.installed().describe("heartbeat:good"));
        assertThat(scripts.ran()).containsExactly("heartbeat:good");
        assertThat(said.version()).isEqualTo("2.1");
        assertThat(said.description()).isEqualTo("Manages something good");
        assertThat(said.parameters().sequencedKeySet()).containsExactly("size", "admin_password", "state");
        assertThat(said.parameters().get("size").required()).isTrue();
        assertThat(said.parameters().get("size").description()).isEqualTo("Size & more");
        assertThat(said.parameters().get("state").usual()).isEqualTo(root + "/state");
        assertThat(said.actions()).containsEntry("monitor", "30s").containsEntry("meta-data", "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            head -c 104857600 /dev/zero | did not return its metadata (exit status 0, endless output)
            echo '<a><b></a>'           | is not valid XML
            echo 'usage: start, stop'   | is not valid XML
            echo '<a/>'                 | lists no actions
            printf '<a>\\351</a>'      | is not UTF-8
            exit 5                      | did not return its metadata (exit status 5)
            """)
    void anAgentThatDoesNotSayWhatItIsIsOneClause(String script, String why) throws IOException {
        var scripts = new OcfScripts(root);
        scripts.write("acme:bad", script);
        assertThatThrownBy(() -> Metadata.parse(scripts.installed().describe("acme:bad"))).hasMessageContaining(why);
    }

    @Test
    void anAgentThatHangsIsGivenUp() throws IOException {
        new OcfScripts(root).write("acme:sleepy", "sleep 1000 & wait");
        assertThatThrownBy(() -> new InstalledAgents(root, Duration.ofSeconds(1)).describe("acme:sleepy"))
                .hasMessage("the agent sleepy did not end within 1 s");
        assertThatThrownBy(() -> new OcfScripts(root).installed().describe("../../bin:sh"))
                .hasMessage("the agent is not there");
    }
}
