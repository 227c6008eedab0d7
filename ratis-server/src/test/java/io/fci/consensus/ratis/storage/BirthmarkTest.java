package io.fci.consensus.ratis.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BirthmarkTest {
    @TempDir
    Path data;

    @TempDir
    Path backup;

    private Birthmark own;

    @BeforeEach
    void make() throws IOException {
        own = new Birthmark(data);
        own.make();
    }

    @Test
    void whatWasOnlyWrittenIsNoCopy() throws IOException {
        assertThat(own.isOfACopy()).isFalse();
        own.make();
        assertThat(own.isOfACopy()).isFalse();
        assertThat(data).isDirectoryContaining(file -> file.endsWith("born"));
    }

    @Test
    void aDirectoryWithoutOneIsOfAnEarlierRelease() throws IOException {
        assertThat(new Birthmark(backup).isOfACopy()).isFalse();
    }

    @Test
    void aCopyIsKnownInAnotherPlaceAndInItsOwn() throws IOException {
        var copy = backup.resolve("born");
        Files.copy(own.file(), copy, StandardCopyOption.COPY_ATTRIBUTES);
        assertThat(new Birthmark(backup).isOfACopy()).isTrue();
        Files.delete(own.file());
        Files.copy(copy, own.file(), StandardCopyOption.COPY_ATTRIBUTES);
        assertThat(own.isOfACopy()).isTrue();
    }

    @Test
    void aCopyThatIsWrittenOverWhatIsThereIsKnownOnceThatWasMadeAnew() throws IOException {
        var copy = Files.readAllBytes(own.file());
        own.make();
        Files.write(own.file(), copy);
        assertThat(own.isOfACopy()).isTrue();
    }
}
