package io.fci.api.report;

import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.fci.api.access.Redaction;
import io.fci.core.wording.CredentialText;
import io.fci.guard.protocol.SecretNames;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/// Removes secrets from messages and free text: every configured value that a viewer may not read, wherever it occurs,
/// and anything that looks like a credential, which covers values that are no longer configured.
final class SecretFilter {
    /// A shorter value, such as a port or `true`, is searched only if its name says that it is a secret, and only as a
    /// whole word.
    private static final int MIN_LENGTH = 6;
    /// A program may print one part of an argument, an option list or a URL.
    private static final Pattern SEPARATORS = Pattern.compile("[\\s,;&?=:@/\"']+");
    private static final Pattern LOOKS_RANDOM = Pattern.compile("(?=.*[0-9])(?=.*[A-Za-z]).{12,}");

    private final Set<String> secrets = new HashSet<>();
    /// By the first characters of a secret. One lookup per position keeps the search linear in the text.
    private final Map<String, Set<Integer>> lengths = new HashMap<>();

    /// @param configuration messages as an administrator reads them
    SecretFilter(Iterable<? extends Message> configuration) {
        var visible = new HashSet<String>();
        var candidates = new HashSet<String>();
        for (Message message : configuration) {
            var shown = new HashSet<String>();
            visit(Redaction.withoutSecrets(message), (_, value) -> shown.add(value));
            visit(message, (name, value) -> {
                if (SecretNames.isSecret(name)) {
                    value.lines().map(String::strip).forEach(this::add);
                }
                if (!shown.contains(value)) {
                    candidates.add(value);
                }
            });
            // Not sentences, which may quote a secret.
            shown.stream().filter(value -> !value.contains(" ")).forEach(value -> {
                visible.add(value);
                visible.addAll(List.of(value.split("/", -1)));
            });
        }
        // An argument that repeats a group's name or address is public, and the report is useless without those.
        for (var value : candidates) {
            value.lines().map(String::strip).filter(line -> line.length() >= MIN_LENGTH && !visible.contains(line))
                    .forEach(this::add);
            SEPARATORS.splitAsStream(value).filter(part -> LOOKS_RANDOM.matcher(part).matches())
                    .filter(part -> !visible.contains(part)).forEach(this::add);
            CredentialText.find(value).forEach(secret -> add(secret.replaceAll("^[\"']|[\"']$", "")));
        }
    }

    private void add(String secret) {
        // Log fields are quoted.
        for (var form : List.of(secret, secret.replace("\\", "\\\\").replace("\"", "\\\""))) {
            if (!form.isEmpty() && secrets.add(form) && form.length() >= MIN_LENGTH) {
                lengths.computeIfAbsent(form.substring(0, MIN_LENGTH), _ -> new HashSet<>()).add(form.length());
            }
        }
    }

    /// Passes each text with its key if it is the value of a map, and otherwise with an empty name.
    private static void visit(Message message, BiConsumer<String, String> visitor) {
        for (var value : message.getAllFields().values()) {
            for (var item : value instanceof List<?> list ? list : List.of(value)) {
                if (item instanceof MapEntry<?, ?> entry && entry.getValue() instanceof String text) {
                    visitor.accept(entry.getKey().toString(), text);
                } else if (item instanceof Message child) {
                    visit(child, visitor);
                } else if (item instanceof String text) {
                    visitor.accept("", text);
                }
            }
        }
    }

    Message clean(Message message) {
        return cleanFields(Redaction.withoutSecrets(message));
    }

    private Message cleanFields(Message message) {
        var result = message.toBuilder();
        message.getAllFields().forEach((field, value) -> result.setField(field, cleanValue(value)));
        return result.build();
    }

    private Object cleanValue(Object value) {
        return switch (value) {
            case String text -> clean(text);
            case Message child -> cleanFields(child);
            case List<?> items -> items.stream().map(this::cleanValue).toList();
            default -> value;
        };
    }

    String clean(String text) {
        var hidden = new BitSet();
        for (int start = 0; start < text.length(); start++) {
            markConfigured(text, start, hidden);
        }
        return CredentialText.redact(text, hidden);
    }

    private void markConfigured(String text, int start, BitSet hidden) {
        if (start + MIN_LENGTH <= text.length()) {
            for (int length : lengths.getOrDefault(text.substring(start, start + MIN_LENGTH), Set.of())) {
                if (start + length <= text.length() && secrets.contains(text.substring(start, start + length))) {
                    hidden.set(start, start + length);
                }
            }
        }
        if (start == 0 || !Character.isLetterOrDigit(text.charAt(start - 1))) {
            for (int end = start + 1; end < start + MIN_LENGTH && end <= text.length(); end++) {
                if ((end == text.length() || !Character.isLetterOrDigit(text.charAt(end)))
                        && secrets.contains(text.substring(start, end))) {
                    hidden.set(start, end);
                }
            }
        }
    }
}
