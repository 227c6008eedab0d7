package io.fci.cli.keepalived;

import static io.fci.cli.keepalived.ImportNote.Result.IGNORED;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Builds the tree of directives. A directive ends at the end of its line or at a brace.
final class DirectiveParser {
    private static final Pattern TOKEN = Pattern.compile("[{}]|(?:\"(?:\\\\.|[^\"])*+\"|\\$\\{\\w+}|[^{}])++");
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Z}&&[^\\s]]");
    private static final Set<String> SECTIONS = Set.of("global_defs", "vrrp_instance", "vrrp_sync_group");
    private static final Set<String> BLOCKS = Set.of("global_defs", "vrrp_instance", "vrrp_sync_group", "vrrp_script",
            "virtual_ipaddress", "virtual_ipaddress_excluded", "virtual_routes", "track_script", "track_interface",
            "track_process", "track_file");

    private final ArrayDeque<ConfigDirective> open = new ArrayDeque<>();
    private Optional<ConfigDirective> previous = Optional.empty();

    private DirectiveParser() {}

    static ConfigDirective parse(Path file, List<ConfigLine> lines) {
        var parser = new DirectiveParser();
        parser.open.push(new ConfigDirective(new ConfigLine(file, 1, "file")));
        for (var line : lines) {
            var invisible = INVISIBLE.matcher(line.text());
            if (invisible.find()) {
                throw line.malformed("the line has the invisible character U+%04X; retype it"
                        .formatted(invisible.group().codePointAt(0)));
            }
            TOKEN.matcher(line.text()).results().map(token -> line.with(token.group()))
                    .filter(token -> !token.text().isEmpty()).forEach(parser::accept);
        }
        parser.endDirective();
        if (parser.open.size() > 1) {
            throw parser.unclosed("");
        }
        return parser.open.pop();
    }

    private void accept(ConfigLine token) {
        if (token.text().equals("{")) {
            open.push(previous.orElseThrow(
                    () -> token.malformed("'{' follows no keyword; if this is a template, render it first")));
            previous = Optional.empty();
            if (open.size() > ExpansionBudget.MAX_DEPTH) {
                throw token.malformed("blocks are nested too deeply");
            }
            return;
        }
        endDirective();
        if (token.text().equals("}")) {
            close(token);
            return;
        }
        var directive = new ConfigDirective(token);
        if (open.size() > 1 && SECTIONS.contains(directive.keyword())) {
            throw unclosed(" before the " + directive.keyword() + " in line " + token.number());
        }
        if (open.stream().anyMatch(block -> block.keyword().matches("authentication|auth_hmac"))
                && !directive.keyword().matches("auth_type|auth_pass|key|active_key|mode|time_window|anti_replay")) {
            // It may be a password on a line of its own.
            directive = new ConfigDirective(token.with("?"));
        }
        open.getFirst().children().add(directive);
        previous = Optional.of(directive);
    }

    private void endDirective() {
        previous.filter(directive -> open.size() <= 2 && BLOCKS.contains(directive.keyword())).ifPresent(directive -> {
            throw directive.line().malformed(directive.keyword() + " needs a block in braces");
        });
        previous = Optional.empty();
    }

    /// keepalived runs on after a surplus brace. That is safe to imitate only where it cannot have cut an imported block short.
    private void close(ConfigLine token) {
        if (open.size() > 1) {
            open.pop();
            return;
        }
        var sections = open.getFirst().children();
        if (sections.isEmpty() || !sections.getLast().keyword().matches("(virtual|real)_server")) {
            throw token.malformed("'}' closes no block");
        }
        sections.add(new ConfigDirective(token).report(IGNORED, "'}' closes no block"));
    }

    private IllegalArgumentException unclosed(String where) {
        return open.getFirst().line()
                .malformed("the block of " + open.getFirst().label() + " is not closed with '}'" + where);
    }
}
