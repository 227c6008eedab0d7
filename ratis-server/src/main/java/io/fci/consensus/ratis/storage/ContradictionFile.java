package io.fci.consensus.ratis.storage;

import io.fci.config.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Marks a log that has committed changes which the cluster lacks, and lists them, one per line. The mark outlasts the
/// evidence, which the cluster's snapshots and the limit on its events remove in time.
public final class ContradictionFile {
    private final Path file;

    /// @param log the directory of the log and its snapshots
    public ContradictionFile(Path log) {
        this.file = log.resolve("contradicted");
    }

    public Path path() {
        return file;
    }

    public boolean exists() {
        return Files.exists(file);
    }

    public Optional<List<String>> read() throws IOException {
        return exists()
                ? Optional.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().toList())
                : Optional.empty();
    }

    public void write(List<String> undone) throws IOException {
        DurableFiles.write(file, undone.stream().map(line -> line.replaceAll("\\R", " ") + "\n")
                .collect(Collectors.joining()).getBytes(StandardCharsets.UTF_8));
    }
}
