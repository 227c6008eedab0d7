package io.fci.cli.command;

import io.fci.cli.option.ConnectionOptions;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.Json;
import io.fci.cli.output.Output;
import io.fci.cli.output.ShortNames;
import io.fci.cli.output.Table;
import io.fci.cli.output.Terminal;
import io.fci.v1.ListUsersResponse;
import io.fci.v1.User;
import java.time.Instant;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `fci user list`.
@Command(name = "list", mixinStandardHelpOptions = true, description = "List the users, and show whether roles are on.", footer = {
        "  fci user list", "  fci user list -o json"})
final class UserListCommand implements Callable<Integer> {
    private static final int FINGERPRINT_DIGITS = 16;

    private final Terminal terminal;

    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private Output output;

    UserListCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        ListUsersResponse list;
        try (var client = connection.open()) {
            list = client.users().list();
        }
        switch (output.format()) {
            case JSON -> terminal.line(
                    new Json(Json::text).with("rolesOn", list.getRolesOn()).with("users", list.getUsersList())
                            .toString());
            case NAME -> list.getUsersList().stream().filter(user -> !user.getRevoked())
                    .forEach(user -> terminal.line(ShortNames.of(user.getName())));
            case TABLE -> table(list);
        }
        return ExitCode.OK.number();
    }

    private void table(ListUsersResponse list) {
        terminal.line(RolesCommand.mode(list.getRolesOn()));
        if (list.getUsersCount() == 0) {
            terminal.note("no users");
            return;
        }
        var table = new Table("", "USER", "ROLE", "STATE", "EXPIRES", "ADDED-BY", "KEY");
        for (var user : list.getUsersList()) {
            table.row(ShortNames.of(user.getName()), user.getRole().name().replace("ROLE_", ""), state(user),
                    user.hasExpireTime() ? expiry(user).toString() : "never", user.getAddedBy(),
                    user.getFingerprint().substring(0, FINGERPRINT_DIGITS));
        }
        terminal.line("");
        table.lines().forEach(terminal::line);
    }

    private static String state(User user) {
        if (user.getRevoked()) {
            return "revoked";
        }
        return user.hasExpireTime() && !expiry(user).isAfter(Instant.now()) ? "expired" : "active";
    }

    private static Instant expiry(User user) {
        return Instant.ofEpochSecond(user.getExpireTime().getSeconds());
    }
}
