package io.fci.guard.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

    private static List<String> identities(Path image, String options) throws IOException {
        return MountProbe.identities(image.toString(), "/srv", "ext4", options);
    }
}
