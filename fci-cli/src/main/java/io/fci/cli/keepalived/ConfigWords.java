package io.fci.cli.keepalived;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// keepalived's comments, quotes and escapes.
final class ConfigWords {
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:x(\\p{XDigit}{1,2})|([0-7]{1,3})|c(.)|(.))",
            Pattern.DOTALL);

    private ConfigWords() {}

    /// Only double quotes and a backslash protect a comment character.
    static String withoutComment(String text) {
        var kept = new StringBuilder();
        boolean quoted = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\\' && i + 1 < text.length()) {
                char next = text.charAt(++i);
                kept.append(!quoted && (next == '#' || next == '!') ? "" : "\\").append(next);
            } else if (!quoted && (c == '#' || c == '!')) {
                break;
            } else {
                quoted ^= c == '"';
                kept.append(c);
            }
        }
        return kept.toString().strip();
    }

    /// Removes one level of `quotes`. Escapes stay, because a command is split a second time.
    static List<String> split(ConfigLine line, String quotes) {
        var words = new ArrayList<String>();
        var text = line.text();
        for (int i = 0; i < text.length(); i++) {
            int start = i;
            var word = new StringBuilder();
            char open = 0;
            for (; i < text.length() && (open != 0 || !Character.isWhitespace(text.charAt(i))); i++) {
                char c = text.charAt(i);
                if (c == '\\' && i + 1 < text.length()) {
                    word.append(c).append(text.charAt(++i));
                } else if (c == open) {
                    open = 0;
                } else if (open == 0 && quotes.indexOf(c) >= 0) {
                    open = c;
                } else {
                    word.append(c);
                }
            }
            if (open != 0) {
                throw line.malformed("the quote " + open + " is not closed");
            }
            if (i > start) {
                words.add(word.toString());
            }
        }
        return words;
    }

    /// A numeric escape stands for a byte, so the replacement works on the UTF-8 encoding.
    static String unescaped(String word) {
        var bytes = new String(word.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        var replaced = ESCAPE.matcher(bytes).replaceAll(escape -> {
            int code;
            if (escape.group(1) != null) {
                code = Integer.parseInt(escape.group(1), 16);
            } else if (escape.group(2) != null) {
                code = Integer.parseInt(escape.group(2), 8);
            } else if (escape.group(3) != null) {
                code = escape.group(3).charAt(0) & 0x1f;
            } else {
                int named = "abEfnrtv".indexOf(escape.group(4));
                code = named < 0 ? escape.group(4).charAt(0) : "\007\b\033\f\n\r\t\013".charAt(named);
            }
            return Matcher.quoteReplacement(Character.toString(code & 0xff));
        });
        return new String(replaced.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }
}
