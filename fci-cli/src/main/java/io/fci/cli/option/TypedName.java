package io.fci.cli.option;

import io.fci.cli.output.Terminal;

/// A name that a person has to type, because a wrong one would do harm that nothing else would notice.
public final class TypedName {
    private TypedName() {}

    /// @param instead the option that scripts give
    public static void require(Terminal terminal, String name, String question, String instead) {
        var typed = terminal.ask(question).orElseThrow(() -> new IllegalArgumentException(
                "cannot ask for confirmation without a terminal; pass " + instead));
        if (!typed.strip().equals(name)) {
            throw new IllegalArgumentException("'" + typed.strip() + "' is not '" + name + "'; nothing was done");
        }
    }
}
