package io.fci.cli.output;

import java.io.Console;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Function;

/// Where the command writes.
///
/// @param decorated a person at a terminal reads it: marks and repainting are welcome
/// @param person answers questions; empty: nobody is there
public record Terminal(PrintWriter out, PrintWriter err, boolean decorated, Function<String, Optional<String>> person) {
    private static final String CLEAR = "\u001b[H\u001b[2J\u001b[3J";

    /// Where nobody answers.
    public Terminal(PrintWriter out, PrintWriter err, boolean decorated) {
        this(out, err, decorated, question -> Optional.empty());
    }

    public Optional<String> ask(String question) {
        return person.apply(question);
    }

    public static Terminal ofProcess() {
        Console console = System.console();
        // The locale's charset would silently replace what it cannot encode, also in a backup.
        return new Terminal(new PrintWriter(System.out, true, StandardCharsets.UTF_8),
                new PrintWriter(System.err, true, StandardCharsets.UTF_8),
                console != null && console.isTerminal(), question -> console != null && console.isTerminal()
                        ? Optional.ofNullable(console.readLine("%s", question))
                        : Optional.empty());
    }

    public void line(String text) {
        out.println(text);
        out.flush();
    }

    /// Starts a new picture: on a terminal in place of the last one.
    public void repaint() {
        out.print(decorated ? CLEAR : "\n");
    }

    public String mark(boolean good) {
        return decorated ? good ? "✓ " : "✗ " : "";
    }

    /// Nobody reads any more (`fci status -w | head`).
    public boolean broken() {
        return out.checkError();
    }

    public void error(String sentence) {
        err.println("error: " + sentence);
        err.flush();
    }

    public void note(String sentence) {
        err.println(sentence);
        err.flush();
    }
}
