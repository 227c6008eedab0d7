package io.fci.cli;

import io.fci.cli.command.ApplyCommand;
import io.fci.cli.command.BackupCommand;
import io.fci.cli.command.ClearCommand;
import io.fci.cli.command.CompletionCommand;
import io.fci.cli.command.CreateCommand;
import io.fci.cli.command.DashboardCommand;
import io.fci.cli.command.DeleteCommand;
import io.fci.cli.command.DiffCommand;
import io.fci.cli.command.DrainCommand;
import io.fci.cli.command.ExplainCommand;
import io.fci.cli.command.ExportCommand;
import io.fci.cli.command.GetCommand;
import io.fci.cli.command.HelpCommand;
import io.fci.cli.command.HistoryCommand;
import io.fci.cli.command.HostsCommand;
import io.fci.cli.command.ImportCommand;
import io.fci.cli.command.InitCommand;
import io.fci.cli.command.JoinCommand;
import io.fci.cli.command.LockCommand;
import io.fci.cli.command.LogsCommand;
import io.fci.cli.command.MaintenanceCommand;
import io.fci.cli.command.MigrateCommand;
import io.fci.cli.command.MoveCommand;
import io.fci.cli.command.NetworkCommand;
import io.fci.cli.command.NodeCommand;
import io.fci.cli.command.NotifyCommand;
import io.fci.cli.command.OfflineCommand;
import io.fci.cli.command.OnlineCommand;
import io.fci.cli.command.RebootCommand;
import io.fci.cli.command.RebuildCommand;
import io.fci.cli.command.RecoverCommand;
import io.fci.cli.command.RenameCommand;
import io.fci.cli.command.ReportCommand;
import io.fci.cli.command.ResourceCommand;
import io.fci.cli.command.RestartCommand;
import io.fci.cli.command.ResumeCommand;
import io.fci.cli.command.RolesCommand;
import io.fci.cli.command.SchemaCommand;
import io.fci.cli.command.SetCommand;
import io.fci.cli.command.SettingsCommand;
import io.fci.cli.command.SimulateCommand;
import io.fci.cli.command.StatusCommand;
import io.fci.cli.command.TokenCommand;
import io.fci.cli.command.UpdateCommand;
import io.fci.cli.command.UserCommand;
import io.fci.cli.command.ValidateCommand;
import io.fci.cli.command.ValidateGroupCommand;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/// All top-level commands, grouped by task in the order of `fci --help`.
enum CommandGroup {
    INSPECT("Inspect"), DEFINE("Define"), CONTROL("Control"), NODES("Nodes"), SETUP(
            "Set up"), ACCESS(
                    "Access"), OTHER("Other");

    private final String title;

    CommandGroup(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    List<Class<?>> commands() {
        return switch (this) {
            case INSPECT -> List.of(StatusCommand.class, DashboardCommand.class, GetCommand.class,
                    ExplainCommand.class, HistoryCommand.class,
                    LogsCommand.class, SimulateCommand.class, NetworkCommand.class);
            case DEFINE ->
                List.of(CreateCommand.class, ValidateGroupCommand.class, UpdateCommand.class, SetCommand.class,
                        RenameCommand.class, DeleteCommand.class, ApplyCommand.class, DiffCommand.class,
                        ExportCommand.class);
            case CONTROL -> List.of(OnlineCommand.class, OfflineCommand.class, MoveCommand.class, RestartCommand.class,
                    ResourceCommand.class,
                    ClearCommand.class, MaintenanceCommand.class, LockCommand.On.class,
                    LockCommand.Off.class);
            case SETUP -> List.of(InitCommand.class, TokenCommand.class, JoinCommand.class, MigrateCommand.class,
                    SettingsCommand.class, NotifyCommand.class, ImportCommand.class);
            case ACCESS -> List.of(UserCommand.class, RolesCommand.class);
            case NODES -> List.of(DrainCommand.class, ResumeCommand.class, RebootCommand.class, NodeCommand.class,
                    ValidateCommand.class,
                    BackupCommand.class,
                    RecoverCommand.class, RebuildCommand.class);
            case OTHER -> List.of(ReportCommand.class, HostsCommand.class, SchemaCommand.class, HelpCommand.class,
                    CompletionCommand.class,
                    VersionCommand.class);
        };
    }

    static List<Class<?>> allCommands() {
        return Stream.of(values()).flatMap(group -> group.commands().stream()).toList();
    }

    static String nameOf(Class<?> command) {
        return command.getAnnotation(Command.class).name();
    }
}
