package io.fci.resource.logs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class JournalForwarderTest {
    private static final List<String> LINES = List.of("one", "two", "three", "four", "five");

    @Test
    @Timeout(60)
    void aJournalThatAcceptsNothingBlocksNoCallAndLosesNoLine(@TempDir Path data) throws IOException {
        var output = Files.createDirectories(data.resolve("output/web")).resolve("app.log");
        var forwarder = new JournalForwarder(data, data.resolve("socket"));
        try (var journal = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            journal.bind(UnixDomainSocketAddress.of(data.resolve("socket")), 1).configureBlocking(false);
            forwarder.run();
            for (var line : LINES) {
                Files.writeString(output, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
                forwarder.run();
            }

            var received = receive(journal);
            assertThat(received).doesNotContain(LINES.getLast());
            forwarder.run();
            received.addAll(receive(journal));

            assertThat(received).startsWith("web/app").filteredOn(LINES::contains).isEqualTo(LINES);
        }
    }

    private static List<String> receive(ServerSocketChannel journal) throws IOException {
        var lines = new ArrayList<String>();
        for (var stream = journal.accept(); stream != null; stream = journal.accept()) {
            try (var in = Channels.newReader(stream, StandardCharsets.UTF_8)) {
                lines.addAll(in.readAllLines());
            }
        }
        return lines;
    }
}
