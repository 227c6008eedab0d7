package io.fci.core.wording;

import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Recognises credentials in free text by their form, for text that leaves the cluster.
public final class CredentialText {
    public static final String MARK = "(redacted)";

    private static final String VALUE = "(\"[^\"\\n]{0,4096}\"|'[^'\\n]{0,4096}'|[^\\s,;&\"']+)";
    private static final String SECRET_NAME = "(?:pass(?:word|wd|phrase)?|pwd|secret|token|key|credentials?|auth)";
    /// The first group of each is the secret.
    private static final List<Pattern> PATTERNS = List.of(
            Pattern.compile("(?i)" + SECRET_NAME + "(?:=|\": ?)" + VALUE),
            Pattern.compile("(?i)(?:password|passwd|secret): " + VALUE),
            Pattern.compile("(?i)--[a-z-]{0,32}" + SECRET_NAME + " (?!-)" + VALUE),
            // Redis quotes a line of its configuration that it rejects.
            Pattern.compile("(?i)\\b(?:requirepass|masterauth|tls-[a-z-]{1,20}-pass)[ \\t]+([^\\n]{1,4096})"),
            // That may be a misspelt one of those.
            Pattern.compile(">>> '[^\\s']{1,64}[ \\t]+([^\\n]{1,4096})'"),
            Pattern.compile("(?i)\\buser [^\\n>]{1,512} >([^\\n]{1,4096})"),
            Pattern.compile("\\b(?:Bearer|Basic) ([A-Za-z0-9._~+/=-]{8,})"),
            Pattern.compile("://[^\\s/:@]{0,256}:([^\\s/]{1,256})@"),
            Pattern.compile("://([^\\s/:@]{12,256})@"),
            Pattern.compile("https?://[^\\s/?]{1,512}[/?]([^\\s\"']{12,})(?<![),.;])"),
            Pattern.compile("\\bfci1\\.([A-Za-z0-9._-]{16,})"),
            Pattern.compile("(?s)PRIVATE KEY-----(?<!END PRIVATE KEY-----)(.{1,8192}?)(?:-----END|\\z)"));

    /// Every match contains one of these. Looking for them is far faster than the patterns.
    private static final List<String> HINTS = List.of("pass", "pwd", "secret", "token", "key", "credential", "bearer",
            "basic", "auth", "user ", "://", "fci1.", ">>> ");

    /// The guard's `SecretNames` has the same pattern, and `CopySecretsTest` keeps the two equal.
    private static final Pattern VARIABLE = Pattern.compile("PASS|PWD|SECRET|TOKEN|KEY|CREDENTIAL|AUTH$",
            Pattern.CASE_INSENSITIVE);

    private CredentialText() {}

    /// The lines of the secret values in a process's environment, longest first, because one may contain another.
    public static List<String> valuesIn(Map<String, String> environment) {
        return environment.entrySet().stream().filter(variable -> VARIABLE.matcher(variable.getKey()).find())
                // A shell sets these.
                .filter(variable -> !List.of("PWD", "OLDPWD").contains(variable.getKey()))
                .flatMap(variable -> variable.getValue().lines()).map(String::strip).filter(line -> !line.isEmpty())
                .sorted(Comparator.comparingInt(String::length).reversed()).toList();
    }

    public static Stream<String> find(String text) {
        return PATTERNS.stream().flatMap(pattern -> pattern.matcher(text).results()).map(match -> match.group(1));
    }

    public static String redact(String text) {
        var folded = text.toLowerCase(Locale.ROOT);
        return HINTS.stream().anyMatch(folded::contains) ? redact(text, new BitSet()) : text;
    }

    /// Marks all matches before it replaces any, so that overlapping secrets leave no remainder.
    ///
    /// @param known the positions of other secrets, which are replaced too
    public static String redact(String text, BitSet known) {
        var hidden = (BitSet) known.clone();
        PATTERNS.forEach(
                pattern -> pattern.matcher(text).results().forEach(match -> hidden.set(match.start(1), match.end(1))));
        var result = new StringBuilder();
        int position = 0;
        for (int start = hidden.nextSetBit(0); start >= 0; start = hidden.nextSetBit(position)) {
            result.append(text, position, start).append(MARK);
            position = hidden.nextClearBit(start);
        }
        return result.append(text, position, text.length()).toString();
    }
}
