package io.fci.resource.health;

import io.fci.core.state.Names;

/// What a process answered to a health check.
///
/// @param words for people: what was asked, and what came of it
public record HealthAnswer(boolean passed, String words) {
    private static final int MOST_TEXT = 200;

    /// @param asked like "port 8080 of 10.77.0.50"
    static HealthAnswer no(String asked, String why) {
        return new HealthAnswer(false, asked + ": " + why);
    }

    public static HealthAnswer late(String asked, long millis) {
        return no(asked, HealthProbes.silent(millis));
    }

    /// What somebody else has written, as a part of a sentence: in one line, without orders to a terminal, and not too long.
    public static String line(String text) {
        var line = plain(text);
        return line.length() <= MOST_TEXT ? line : Names.beginning(line, MOST_TEXT - 3) + "...";
    }

    /// Of what a program printed: it says last why it ended.
    public static String end(String text) {
        var line = plain(text);
        int from = line.length() - MOST_TEXT + 3;
        return line.length() <= MOST_TEXT
                ? line
                : "..." + line.substring(Character.isLowSurrogate(line.charAt(from)) ? from + 1 : from);
    }

    private static String plain(String text) {
        return text.replaceAll("\u001B\\[[0-9;?]*[ -/]*[@-~]", "").replaceAll("[\\p{Cc}\\s]+", " ").strip();
    }
}
