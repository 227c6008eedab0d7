package io.fci.guard.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// After a restart of all nodes, no loop device shows that two names are one image.
class ImageIdentityTest {
    @Test
    void aHardLinkIsTheSameStorageButACopyOrAnotherOffsetIsNot(@TempDir Path home) throws IOException {
        var image = Files.createFile(home.resolve("image"));
        var link = Files.createLink(home.resolve("link"), image);
        assertThat(identities(image, "loop")).containsAnyElementsOf(identities(link, "loop"))
                .doesNotContainAnyElementsOf(identities(link, "loop,offset=4096"))
                .doesNotContainAnyElementsOf(identities(Files.copy(image, home.resolve("copy")), "loop"));
    }

    @ParameterizedTest
    @CsvSource({"1M,1048576", "1mib,1048576", "1024K,1048576", "0x100000,1048576", "04000000,1048576", "1MB,1000000",
            "1.5M,1572864", "0.5G,536870912", "0x1e,30", "0x10K,16384", "+512,512", "00,0",
            "1.25M,1310719", "0.75M,1101004", "1.10M,2097152", "0.8MB,1000000", "1.05M,1101004", "1.0M,1048576"})
    void everySpellingOfAnOffsetIsTheSameStorage(String written, long bytes, @TempDir Path home) throws IOException {
        var image = Files.createFile(home.resolve("image"));
        assertThat(identities(image, "offset=" + written)).isEqualTo(identities(image, "offset=" + bytes))
                .doesNotContainAnyElementsOf(identities(image, "offset=" + (bytes + 512)));
    }

    private static List<String> identities(Path image, String options) throws IOException {
        return MountProbe.identities(image.toString(), "/srv", "ext4", options);
    }
}
