package io.fci.server;

/// Prints why `fcid` exits before it serves. It does not use Logback, which the short commands never load.
final class StartupError {
    private StartupError() {}

    static void print(String message) {
        System.err.print(LogLines.of(JournalStream.isStderr() ? "<3>" : "", message));
    }
}
