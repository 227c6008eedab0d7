package io.fci.resource.exec;

import java.util.regex.Pattern;

/// What an agent says of one of its parameters.
///
/// @param type "string", "boolean", "select", "second"...; empty: it does not say
/// @param usual what it takes when none is given; empty: it does not say
/// @param description one line
/// @param words everything that it says of it, for people
public record Parameter(String name, boolean required, String type, String usual, String description, String words) {
    private static final Pattern SECRET = Pattern.compile(
            "passw|passphrase|secret|token|communit|api ?key|authentication key|\\bkg\\b", Pattern.CASE_INSENSITIVE);

    /// The name of a file, or of a program that prints the secret, is none.
    private static final Pattern PLACE = Pattern.compile("\\b(file|filename|path|script|url)\\b",
            Pattern.CASE_INSENSITIVE);

    /// Of an agent that is not here to be asked.
    public static Parameter named(String name) {
        return new Parameter(name, false, "", "", "", "");
    }

    public boolean isSecret() {
        var said = name.replaceAll("[_-]", " ") + " " + words;
        return (type.isEmpty() || type.equals("string")) && SECRET.matcher(said).find()
                && !PLACE.matcher(said).find();
    }
}
