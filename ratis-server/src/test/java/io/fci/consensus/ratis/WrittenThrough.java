package io.fci.consensus.ratis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;

/// Which files this JVM has written through to the disk since this began, as the JVM itself tells.
public final class WrittenThrough implements AutoCloseable {
    private final Recording recording = new Recording();

    public WrittenThrough() {
        recording.enable("jdk.FileForce").withoutThreshold();
        recording.start();
    }

    public List<Path> files() throws IOException {
        var file = Files.createTempFile("written", ".jfr");
        try {
            recording.dump(file);
            return RecordingFile.readAllEvents(file).stream().map(event -> Path.of(event.getString("path"))).toList();
        } finally {
            Files.delete(file);
        }
    }

    @Override
    public void close() {
        recording.close();
    }
}
