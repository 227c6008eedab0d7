package io.fci.cli.keepalived;

import static io.fci.cli.keepalived.ImportNote.Result.CHANGED;
import static io.fci.cli.keepalived.ImportNote.Result.IGNORED;
import static io.fci.cli.keepalived.ImportNote.Result.LOST;
import static io.fci.cli.keepalived.ImportNote.Result.MAPPED;

import com.google.protobuf.util.Durations;
import io.fci.v1.Requirement;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Maps what can be tracked (a link, a script, a process or a file) to a check.
final class TrackerDefinitions {
    /// keepalived gets events for links, processes and files, whereas FCI polls.
    private static final long LINK_POLL_MILLIS = 200;
    private static final long POLL_MILLIS = 1000;
    private static final int MAX_THRESHOLD = 1000;
    private static final int PROCESS_NAME_LENGTH = 15;
    private static final Pattern READ_ONLY = Pattern.compile(
            "(/usr/bin/env |\\S*/)((killall|pkill) -0|pidof|pgrep|curl|wget|nc|ping|dig|test"
                    + "|systemctl( -\\S+)*+ is-active) ");

    private TrackerDefinitions() {}

    static Requirement.Builder link(String name) {
        return polled(LINK_POLL_MILLIS).setLink(name);
    }

    /// Empty if the definition does not say what to check.
    static Optional<Requirement.Builder> of(ConfigDirective definition, String defaultUser) {
        definition.report(MAPPED, "placement.requires");
        return switch (definition.keyword()) {
            case "vrrp_script" ->
                definition.setting("script", "exec.command").map(script -> script(definition, script, defaultUser));
            case "vrrp_track_process" ->
                definition.setting("process", "exec.command").map(process -> process(definition, process));
            default -> definition.setting("file", "exec.command").map(file -> file(definition, file));
        };
    }

    private static Requirement.Builder polled(long millis) {
        return Requirement.newBuilder().setInterval(Durations.fromMillis(millis)).setFailures(1).setPasses(1);
    }

    private static Requirement.Builder script(ConfigDirective definition, ConfigDirective script, String defaultUser) {
        var user = definition.setting("user", "exec.user").map(ScriptCall::user).orElse(defaultUser);
        if (ScriptCall.fields(script).size() > 2) {
            script.report(IGNORED,
                    "keepalived drops the words after the command too; put the command and its arguments in one pair of quotes");
        }
        var call = ScriptCall.of(script, user);
        if (!READ_ONLY.matcher(call.text()).lookingAt()) {
            script.report(CHANGED,
                    "must report a failure by its exit code; stopping keepalived or restarting the service no longer works"
                            + (user.isEmpty() ? "; it runs as root, even if the user keepalived_script exists" : ""));
        }
        definition.setting("init_fail", "a node is no standby until it has passed");
        double interval = limited(definition, "interval", "interval", 1, 0.1, 86_400);
        double timeout = limited(definition, "timeout", "timeout", Math.min(interval, 600), 0.1, 600);
        return polled(Math.round(interval * 1000)).setExec(call.exec())
                .setTimeout(Durations.fromMillis(Math.round(timeout * 1000)))
                .setFailures((int) limited(definition, "fall", "failures", 1, 1, MAX_THRESHOLD))
                .setPasses((int) limited(definition, "rise", "passes", 1, 1, MAX_THRESHOLD));
    }

    private static double limited(ConfigDirective definition, String keyword, String target, double fallback,
            double min, double max) {
        return definition.setting(keyword, target).map(setting -> {
            double value = keyword.matches("fall|rise")
                    ? setting.leadingNumber(1, 1, Integer.MAX_VALUE, fallback)
                    : setting.number(1, min == 0 ? 0 : 0.001, Integer.MAX_VALUE, fallback);
            if (value < min || value > max) {
                setting.report(CHANGED, "outside FCI's range; the nearest limit is used");
            }
            return Math.clamp(value, min, max);
        }).orElse(fallback);
    }

    private static Requirement.Builder process(ConfigDirective definition, ConfigDirective process) {
        process.report(CHANGED, "checked with pgrep every second; for a systemd service, unit_active is cheaper");
        var name = process.word(1);
        var match = definition.setting("param_match", "pattern of pgrep").map(each -> each.words().getLast());
        boolean arguments = process.words().size() > 2 || match.isPresent();
        var pgrep = new ScriptCall(List.of("/usr/bin/pgrep"), "");
        if (definition.setting("full_command", "pgrep -f").isPresent() || arguments
                || name.length() > PROCESS_NAME_LENGTH) {
            var end = switch (match.orElse(arguments ? "exact" : "partial")) {
                case "initial" -> "";
                case "partial" -> "( |$)";
                default -> "$";
            };
            pgrep = pgrep.with("-f",
                    "^" + literal(String.join(" ", process.words().subList(1, process.words().size()))) + end);
        } else {
            pgrep = pgrep.with("-x", literal(name));
        }
        if (!definition.all("quorum", "quorum_max").isEmpty()) {
            int max = (int) limited(definition, "quorum_max", "number of processes", Integer.MAX_VALUE, 0,
                    Integer.MAX_VALUE);
            int min = (int) limited(definition, "quorum", "number of processes", Math.min(1, max), 0,
                    Integer.MAX_VALUE);
            pgrep = ScriptCall.shell(
                    "n=$(" + pgrep.with("-c").text() + "); [ \"$n\" -ge " + min + " ] && [ \"$n\" -le " + max + " ]");
        }
        double delay = limited(definition, "delay", "failures and passes", 0, 0, MAX_THRESHOLD - 1);
        return polled(POLL_MILLIS).setExec(pgrep.exec())
                .setFailures(1 + (int) Math
                        .ceil(limited(definition, "terminate_delay", "failures", delay, 0, MAX_THRESHOLD - 1)))
                .setPasses(
                        1 + (int) Math.ceil(limited(definition, "fork_delay", "passes", delay, 0, MAX_THRESHOLD - 1)));
    }

    private static String literal(String text) {
        return text.replaceAll("[\\\\.\\[\\]{}()*+?^$|]", "\\\\$0");
    }

    private static Requirement.Builder file(ConfigDirective definition, ConfigDirective file) {
        file.report(CHANGED, "read every second; a missing file counts as 0");
        for (var init : definition.all("init_file")) {
            init.report(init.words().stream().skip(1).allMatch("0"::equals) ? CHANGED : LOST,
                    "FCI does not create or overwrite the file");
        }
        return polled(POLL_MILLIS)
                .setExec(new ScriptCall(List.of("grep", "-qsE", "^[[:space:]]*[-+]?0*[1-9]", file.word(1)), "")
                        .negated().exec());
    }
}
