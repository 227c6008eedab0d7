package io.fci.cli;

import io.fci.cli.output.ExitCode;
import java.util.LinkedHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/// Lays out `--help`. Headings and exit codes go into the command model, from which the man pages are generated.
final class HelpLayout {
    private HelpLayout() {}

    static void apply(CommandLine root) {
        applyToTree(root);
        var exitCodes = new LinkedHashMap<String, String>();
        for (var code : ExitCode.values()) {
            exitCodes.put(String.valueOf(code.number()), code.meaning());
        }
        root.getCommandSpec().usageMessage()
                .commandListHeading("%nCommands (see 'fci help COMMAND'):%n")
                .exitCodeListHeading("%nExit codes:%n")
                .exitCodeList(exitCodes);
        // Picocli's own lists take a line or more per entry, which would not fit one screen.
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, _ -> commandsByTask());
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST, _ -> exitCodesInTwoColumns());
    }

    private static void applyToTree(CommandLine command) {
        command.getCommandSpec().usageMessage().commandListHeading("%nCommands:%n").footerHeading("%nExamples:%n");
        command.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, HelpLayout::options);
        command.getSubcommands().values().forEach(HelpLayout::applyToTree);
    }

    private static String commandsByTask() {
        return Stream.of(CommandGroup.values())
                .map(group -> "  %-9s%s%n".formatted(group.title(),
                        group.commands().stream().map(CommandGroup::nameOf).collect(Collectors.joining(" "))))
                .collect(Collectors.joining());
    }

    private static String exitCodesInTwoColumns() {
        var cells = Stream.of(ExitCode.values()).map(code -> "%3d  %s".formatted(code.number(), code.meaning()))
                .toList();
        int rows = Math.ceilDiv(cells.size(), 2);
        var text = new StringBuilder();
        for (int row = 0; row < rows; row++) {
            var right = row + rows < cells.size() ? cells.get(row + rows) : "";
            text.append("%-39s%s".formatted(cells.get(row), right).stripTrailing()).append(System.lineSeparator());
        }
        return text.toString();
    }

    /// Lists a command's own option groups before the options that all commands share.
    private static String options(Help help) {
        var own = help.optionListGroupSections();
        return own.isEmpty()
                ? help.optionList()
                : own + "%nOther options:%n".formatted()
                        + help.optionListExcludingGroups(help.commandSpec().options().stream()
                                .filter(option -> option.group() == null && !option.hidden()).toList());
    }
}
