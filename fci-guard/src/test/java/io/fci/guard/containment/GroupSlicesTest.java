package io.fci.guard.containment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A directory stands for a mask: neither is a regular file.
class GroupSlicesTest {
    @TempDir
    Path own;
    @TempDir
    Path systemdRoot;

    private static void mask(Path slice) throws IOException {
        Files.createDirectories(slice.resolve("cgroup.freeze"));
    }

    @Test
    void aSliceIsProtectedOnlyIfSystemdItselfSeesBothMasks() throws IOException {
        var slices = new GroupSlices(own.resolve("fci.slice"));
        var slice = slices.of(Path.of("my-db.7"));
        mask(slices.parent());
        mask(slice);
        assertThat(slices.isMasked(slice)).isTrue();
        assertThat(slices.isProtected(slice, systemdRoot)).isFalse();

        mask(Path.of(systemdRoot + "/" + slice));
        assertThat(slices.isProtected(slice, systemdRoot)).isFalse();

        mask(Path.of(systemdRoot + "/" + slices.parent()));
        assertThat(slices.isProtected(slice, systemdRoot)).isTrue();
    }
}
