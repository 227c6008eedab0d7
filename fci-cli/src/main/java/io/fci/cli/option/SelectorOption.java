package io.fci.cli.option;

import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `--selector`, for commands that list groups. The server parses it.
public final class SelectorOption {
    @Option(names = {"-l",
            "--selector"}, paramLabel = "SELECTOR", description = "Show only groups whose labels match, such as"
                    + " 'team=orders,tier in (db,cache),!canary'.")
    private String selector = "";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    /// Empty: all groups.
    public String text() {
        return selector;
    }

    /// Refuses a selector that the command would have to ignore.
    ///
    /// @param groups whether the command lists groups
    /// @param names the objects that were given as arguments
    public void requireApplicable(boolean groups, List<String> names) {
        if (!selector.isEmpty() && (!groups || !names.isEmpty())) {
            throw new ParameterException(command.commandLine(), groups
                    ? "give either names or --selector, not both"
                    : "--selector applies only to groups; other objects have no labels");
        }
    }
}
