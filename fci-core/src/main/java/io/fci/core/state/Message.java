package io.fci.core.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A reason or description that rules produce: a code with arguments, or free text. The API renders it, so that
/// changing its wording does not change the replicated state.
public sealed interface Message {
    /// From an operator, a node or an earlier feature level; shown as it is.
    record Text(String text) implements Message {
        private static final Text EMPTY = new Text("");
    }

    /// @param code the name of a [MessageCode], possibly of a newer release
    record Coded(String code, List<Message> arguments) implements Message {
        /// Charged per argument, so that a limit on the length also limits the number of objects.
        private static final int ARGUMENT_OVERHEAD = 16;
        private static final int CHARACTERS_PER_ITEM = 32;
        private static final String LIST = "{*}";
        private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\d)}");

        public Coded {
            arguments = List.copyOf(arguments);
        }

        private String fill(Optional<String> template, List<String> values) {
            if (template.isEmpty()) {
                return code + "(" + String.join(", ", values) + ")";
            }
            if (template.get().startsWith(LIST)) {
                return String.join(template.get().substring(LIST.length()), values);
            }
            return PLACEHOLDER.matcher(template.get()).replaceAll(match -> {
                int index = Integer.parseInt(match.group(1));
                return index < values.size() ? Matcher.quoteReplacement(values.get(index)) : "?";
            });
        }

        private Coded shortened(int limit) {
            int kept = MessageCode.named(code).filter(MessageCode::isList).isPresent()
                    ? 1 + limit / CHARACTERS_PER_ITEM
                    : arguments.size();
            var shorter = new ArrayList<Message>();
            arguments.stream().limit(kept).forEach(argument -> shorter.add(shorten(argument, limit)));
            if (kept < arguments.size()) {
                shorter.add(text("..."));
            }
            return new Coded(code, shorter);
        }
    }

    /// Renders as nothing; for an optional argument.
    static Message none() {
        return Text.EMPTY;
    }

    static Message text(String text) {
        return new Text(text);
    }

    /// Whether this is the code at the top level.
    default boolean is(MessageCode wanted) {
        return this instanceof Coded coded && coded.code().equals(wanted.name());
    }

    /// Whether the code occurs at any depth.
    default boolean includes(MessageCode wanted) {
        return is(wanted) || (this instanceof Coded coded
                && coded.arguments().stream().anyMatch(argument -> argument.includes(wanted)));
    }

    /// The stored size in characters, which does not depend on any wording.
    default int length() {
        return switch (this) {
            case Text(var text) -> text.length();
            case Coded(var code, var arguments) ->
                code.length() + arguments.stream().mapToInt(each -> Coded.ARGUMENT_OVERHEAD + each.length()).sum();
        };
    }

    /// Shortens the longest texts and lists until [#length] is within the limit, so that short arguments survive.
    default Message within(int maxLength) {
        var message = this;
        for (int limit = maxLength; message.length() > maxLength; limit = limit * 7 / 8) {
            if (limit < 4) {
                return text("...");
            }
            message = shorten(this, limit);
        }
        return message;
    }

    /// A code without a template is rendered as `CODE(argument, ...)`.
    default String render(Function<MessageCode, Optional<String>> templates) {
        return switch (this) {
            case Text(var text) -> text;
            case Coded coded -> coded.fill(MessageCode.named(coded.code()).flatMap(templates),
                    coded.arguments().stream().map(argument -> argument.render(templates)).toList());
        };
    }

    /// The frozen text of feature levels 1 and 2.
    default String legacyText() {
        return render(MessageCode::legacyTemplate);
    }

    private static Message shorten(Message message, int limit) {
        return switch (message) {
            case Text(var text) -> text.length() > limit ? text(Names.beginning(text, limit - 3) + "...") : message;
            case Coded coded -> coded.shortened(limit);
        };
    }
}
