package io.fci.cli.output;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/// The width of the terminal that a person reads. Output for a program has no limit, so that a row stays one line.
final class TerminalWidth {
    private TerminalWidth() {}

    private static final class Measured {
        static final int COLUMNS = measure();
    }

    static int columns() {
        return Measured.COLUMNS;
    }

    private static int measure() {
        var console = System.console();
        return console == null || !console.isTerminal()
                ? Integer.MAX_VALUE
                : lastNumber(System.getenv().getOrDefault("COLUMNS", "")).orElseGet(TerminalWidth::ask);
    }

    /// Java has no call for it, and a native call would take longer to link than this program takes to run.
    private static int ask() {
        try {
            var stty = new ProcessBuilder("stty", "size").redirectInput(new File("/dev/tty"))
                    .redirectError(ProcessBuilder.Redirect.DISCARD).start();
            if (stty.waitFor(1, TimeUnit.SECONDS)) {
                return lastNumber(new String(stty.getInputStream().readNBytes(64), StandardCharsets.US_ASCII))
                        .orElse(Integer.MAX_VALUE);
            }
            stty.destroyForcibly();
        } catch (IOException e) {
            return Integer.MAX_VALUE; // The terminal then wraps long rows itself.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Integer.MAX_VALUE;
    }

    /// A serial console reports 0.
    private static OptionalInt lastNumber(String text) {
        var number = text.strip().replaceFirst(".* ", "");
        return number.matches("[1-9][0-9]{0,3}") ? OptionalInt.of(Integer.parseInt(number)) : OptionalInt.empty();
    }
}
