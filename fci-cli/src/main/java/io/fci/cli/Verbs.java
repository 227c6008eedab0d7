package io.fci.cli;

import io.fci.cli.output.Terminal;
import java.util.Arrays;
import picocli.CommandLine;
import picocli.CommandLine.IFactory;

/// Makes the sub-commands, those that write each with the terminal it writes to.
final class Verbs implements IFactory {
    private final Terminal terminal;

    Verbs(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public <K> K create(Class<K> type) throws Exception {
        var writes = Arrays.stream(type.getDeclaredConstructors())
                .filter(c -> Arrays.equals(c.getParameterTypes(), new Class<?>[]{Terminal.class}))
                .findFirst();
        if (writes.isEmpty()) {
            return CommandLine.defaultFactory().create(type);
        }
        // Commands are in another package, and only this factory constructs them.
        writes.get().setAccessible(true);
        return type.cast(writes.get().newInstance(terminal));
    }
}
