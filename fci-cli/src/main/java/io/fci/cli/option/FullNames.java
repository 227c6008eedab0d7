package io.fci.cli.option;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/// Names as the API wants them, of what people type.
public final class FullNames {
    private FullNames() {}

    /// "groups/orders/resources/app" for "orders/app".
    public static String resource(CommandSpec command, String typed) {
        var parts = typed.split("/", -1);
        if (parts.length != 2) {
            throw new ParameterException(command.commandLine(), "a resource is named as GROUP/RESOURCE, not '" + typed
                    + "'");
        }
        return "groups/" + parts[0] + "/resources/" + parts[1];
    }

    /// The same, or "groups/orders" for "orders".
    public static String groupOrResource(CommandSpec command, String typed) {
        return typed.contains("/") ? resource(command, typed) : "groups/" + typed;
    }
}
