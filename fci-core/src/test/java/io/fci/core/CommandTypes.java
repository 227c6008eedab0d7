package io.fci.core;

import io.fci.core.command.Command;
import java.util.List;
import java.util.stream.Stream;

/// Lists the record types of [Command].
public final class CommandTypes {
    private CommandTypes() {}

    public static List<String> names() {
        return leaves(Command.class).map(Class::getSimpleName).toList();
    }

    private static Stream<Class<?>> leaves(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(CommandTypes::leaves)
                : Stream.of(type);
    }
}
