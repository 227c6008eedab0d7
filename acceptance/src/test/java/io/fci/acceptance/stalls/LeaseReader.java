package io.fci.acceptance.stalls;

import io.fci.client.lease.Lease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/// A service that appends a byte to a file whenever its lease allows it to act, and halts in one of the two callbacks.
/// Arguments: `onLost` or `onEnded`, and the file.
final class LeaseReader {
    private LeaseReader() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var lease = Lease.fromEnvironment();
        Runnable halt = () -> Runtime.getRuntime().halt(1);
        if (arguments[0].equals("onLost")) {
            lease.onLost(halt);
        } else {
            lease.onEnded(halt);
        }
        while (true) {
            if (lease.validFor(Duration.ofMillis(10))) {
                Files.writeString(Path.of(arguments[1]), ".", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            }
            Thread.sleep(100);
        }
    }
}
