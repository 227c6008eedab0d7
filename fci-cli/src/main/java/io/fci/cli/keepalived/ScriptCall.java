package io.fci.cli.keepalived;

import static io.fci.cli.keepalived.ImportNote.Result.CHANGED;
import static io.fci.cli.keepalived.ImportNote.Result.LOST;

import io.fci.v1.Requirement;
import java.net.InetAddress;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A program with its arguments.
///
/// @param user empty for root
record ScriptCall(List<String> command, String user) {
    static final Pattern USER = Pattern.compile("\\w[\\w.-]{0,31}");
    private static final Pattern ADDRESS = Pattern
            .compile("\\d+(\\.\\d+){3}|(?<![\\w.:])\\p{XDigit}{0,4}(:\\p{XDigit}{0,4}){2,7}");
    private static final String QUOTES = "\"'";
    private static final Pattern QUOTED = Pattern.compile("\\\\.|'[^']*'|\"[^\"]*\"");
    private static final Pattern SHELL_SYNTAX = Pattern
            .compile("^(\\[\\[|exit|if)\\s|(^|\\s)(\\d?[<>]|[|&])|;(\\s|$)|`|\\$\\(");
    private static final Pattern COMMAND_END = Pattern.compile("(?<![<>])[|&]");
    private static final Pattern COMPOUND = Pattern.compile("[;`(\\[]|&&");

    ScriptCall {
        user = user.equals("root") ? "" : user;
    }

    /// The keyword, the command line, and what follows it.
    static List<String> fields(ConfigDirective directive) {
        return ConfigWords.split(directive.line(), QUOTES);
    }

    static ScriptCall of(ConfigDirective directive, String user) {
        var fields = fields(directive);
        var line = directive.line().with(fields.size() > 1 ? fields.get(1) : "");
        var words = ConfigWords.split(line, QUOTES).stream().map(ConfigWords::unescaped).toList();
        if (words.isEmpty()) {
            throw line.malformed(directive.label() + ": the command is missing");
        }
        if (words.stream().anyMatch(word -> word.contains("\0") || word.contains("\uFFFD"))) {
            throw line.malformed("the command is not UTF-8 text");
        }
        if (words.getFirst().matches("\\p{Pi}.*")) {
            throw line.malformed("the command is in typographic quotes; use \"");
        }
        if (SHELL_SYNTAX.matcher(QUOTED.matcher(line.text()).replaceAll("_")).find()) {
            directive.report(CHANGED, "has shell syntax, so it runs in bash; keepalived 2 uses no shell");
            // The generic notify script gets arguments, which the shell has to pass on.
            return new ScriptCall(directive.keyword().equals("notify")
                    ? List.of("/bin/bash", "-c", withArguments(directive, line.text()), "notify")
                    : List.of("/bin/bash", "-c", line.text()), user);
        }
        return new ScriptCall(words.getFirst().startsWith("/")
                ? words
                : Stream.concat(Stream.of("/usr/bin/env"), words.stream()).toList(), user);
    }

    /// Gives the shell's arguments to the first command, which is the one that keepalived 2 runs.
    private static String withArguments(ConfigDirective directive, String script) {
        var unquoted = QUOTED.matcher(script).replaceAll(quoted -> "_".repeat(quoted.group().length()));
        if (COMPOUND.matcher(unquoted).find()) {
            directive.report(LOST, "it is unclear which command gets the state as arguments; put them into a script");
            return script;
        }
        var end = COMMAND_END.matcher(unquoted);
        int at = end.find() ? end.start() : script.length();
        return script.substring(0, at) + " \"$@\" " + script.substring(at);
    }

    /// Reads `user NAME [GROUP]`.
    static String user(ConfigDirective directive) {
        if (!USER.matcher(directive.word(1)).matches()) {
            throw directive.line().malformed(directive.label() + ": not a valid user name");
        }
        if (directive.words().size() > 2 && !directive.word(2).equals(directive.word(1))) {
            directive.report(CHANGED, "scripts run with the user's own groups");
        }
        return directive.word(1);
    }

    static ScriptCall shell(String script) {
        return new ScriptCall(List.of("/bin/sh", "-c", script), "");
    }

    /// A command that succeeds when the program or link requirement passes.
    static ScriptCall testing(Requirement requirement) {
        return requirement.hasLink()
                ? new ScriptCall(List.of("grep", "-qsx", "1", "/sys/class/net/" + requirement.getLink() + "/carrier"),
                        "")
                : new ScriptCall(requirement.getExec().getCommandList(), requirement.getExec().getUser());
    }

    ScriptCall with(String... arguments) {
        return new ScriptCall(Stream.concat(command.stream(), Stream.of(arguments)).toList(), user);
    }

    ScriptCall negated() {
        return new ScriptCall(shell("! " + text()).command(), user);
    }

    Requirement.Exec exec() {
        return Requirement.Exec.newBuilder().addAllCommand(command).setUser(user).build();
    }

    /// Whether an argument contains one of the addresses, in any spelling.
    boolean namesAny(List<InetAddress> addresses) {
        return command.stream().flatMap(word -> ADDRESS.matcher(word).results()).anyMatch(found -> {
            try {
                return addresses.contains(InetAddress.ofLiteral(found.group()));
            } catch (IllegalArgumentException notAnAddress) {
                return false;
            }
        });
    }

    /// Whether it is within the cluster's limits for a command.
    boolean fits() {
        return command.size() <= 64 && command.stream().allMatch(word -> word.length() <= 4096);
    }

    /// Quoted for a shell.
    String text() {
        return command.stream()
                .map(word -> word.matches("[\\w./:,@%+-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }
}
