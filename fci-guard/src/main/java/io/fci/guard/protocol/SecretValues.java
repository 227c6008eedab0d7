package io.fci.guard.protocol;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What a process knows and people must not read in what is told of it: the values of variables that are called like secrets. Only the
/// guard has all of them, as it reads the environment files.
///
/// @param values longest first, so that one that contains another is hidden as a whole
public record SecretValues(List<String> values) {
    public static final SecretValues NONE = new SecretValues(List.of());
    /// In front of what is told to OCF agents, and no key.
    private static final String PARAMETER = "OCF_RESKEY_";
    /// A comma within the value of a mount option is quoted or doubled.
    private static final Pattern OPTION = Pattern.compile("(?<![^,=])([^,=]++)=((?:\"[^\"]*\"|[^,]|,,)*+)");
    private static final String HIDDEN = "***";
    /// Colours and other orders to a terminal, which could stand within a secret, and what no text has.
    private static final Pattern ORDERS = Pattern
            .compile("\u001B\\[[0-9;?]*[ -/]*[@-~]|\u001B[^\\[]|[\\p{Cc}&&[^\n\r\t]]");
    /// In the place of a character that was cut in the middle.
    private static final char CUT = '\uFFFD';

    public static SecretValues in(Map<String, String> environment) {
        var named = environment.entrySet().stream()
                .filter(it -> SecretNames.isSecret(it.getKey().replaceFirst("^" + PARAMETER, "")))
                .map(Map.Entry::getValue);
        // Agents that mount take their options under this name.
        return of(Stream.concat(named, secretOptions(environment.getOrDefault(PARAMETER + "options", ""))));
    }

    public static SecretValues inMountOptions(String options) {
        return of(secretOptions(options));
    }

    /// A mount helper may print a value as written or with its quoting removed.
    private static Stream<String> secretOptions(String options) {
        return OPTION.matcher(options).results().filter(option -> SecretNames.isSecret(option.group(1)))
                .map(option -> option.group(2))
                .flatMap(value -> Stream.of(value, value.replace("\"", ""), value.replace(",,", ",")));
    }

    private static SecretValues of(Stream<String> secrets) {
        // A message may quote any line of a secret that has several, such as a key.
        return new SecretValues(secrets.flatMap(String::lines).map(String::strip).filter(line -> !line.isEmpty())
                .distinct().sorted(Comparator.comparingInt(String::length).reversed()).toList());
    }

    public String hide(String text) {
        var shown = plain(text);
        for (var value : values) {
            shown = shown.replace(value, HIDDEN);
        }
        return shown;
    }

    private static String plain(String text) {
        return ORDERS.matcher(text).replaceAll("");
    }

    /// @param end of a longer text, which may begin within a secret
    public String hideInEnd(String end) {
        var text = plain(end);
        int from = 0;
        while (from < text.length() && text.charAt(from) == CUT) {
            from++;
        }
        int most = 0;
        for (var value : values) {
            for (int length = Math.min(value.length() - 1, text.length() - from); length > most; length--) {
                if (text.startsWith(value.substring(value.length() - length), from)) {
                    most = length;
                }
            }
        }
        return most == 0 ? hide(text) : HIDDEN + hide(text.substring(from + most));
    }
}
