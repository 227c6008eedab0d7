package io.fci.guard.executor.probe;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The interpreters whose command lines FCI understands. Each lists its *neutral* options, which select neither another
/// program nor another instance. Any other option has to be equal, so an unknown one never causes a false finding.
enum Interpreter {
    PYTHON("(?:platform-)?(?:python|pypy)[0-9.]*[dmt]?", "bBdEiIOPqRsSuvx", "-[WX].+", "-[WX]|--check-hash-based-pycs",
            "", "-[cm]"),
    SHELL("(?:a|ba|da|k|mk|z)?sh|ksh93", "aBCefhilmpuvxET", "\\+[a-zA-NP-Z]+|--(?:login|noprofile|norc|posix|verbose)",
            "[-+][oO]", "--rcfile|--init-file", "-[cs]"),
    PERL("perl[0-9.]*", "tTUwWXf", "-C.*|-I.+|-M(?:strict|warnings|diagnostics)", "-I", "", "-[eE]"),
    RUBY("ruby[0-9.]*", "dvw", "-W.*|-[EI].+|--(?:[a-z]?jit|enable|disable|verbose|debug).*", "-[EI]", "-[Cr]", "-e"),
    NODE("node(?:js)?[0-9]*", "",
            "--(?:max[-_]|stack[-_]|trace[-_]|no[-_]|expose[-_]|inspect|enable-|experimental-|unhandled-|use-).*", "",
            "-[rC]|--(?:require|import|loader|conditions|env-file)", "-[ep]|--eval|--print"),
    PHP("php[0-9.]*", "fnq", "-d.+", "-d|--define", "-[cz]", "-[rS]"),
    /// Properties are not neutral, because they often name the instance. Those of the JDK itself are.
    JAVA("java", "", "-X.+|-server|-[ed]s?a(?::.*)?|-verbose.*|--(?:add-opens|add-exports|enable-)\\S*"
            + "|-D(?:java|javax|jdk|sun|com\\.sun|file|user|stdout|stderr)\\..*",
            "--add-opens|--add-exports", "-cp|-classpath|--class-path|-p|--module-path|--add-modules", "-m|--module"),
    LUA("lua(?:jit)?[-0-9.]*", "EW", "", "", "-l", "-e"),
    TCL("(?:tclsh|wish|expect)[0-9.]*", "f", "", "-encoding", "", "-c");

    private final Pattern names;
    private final String neutralLetters;
    private final Pattern neutral;
    private final Pattern neutralWithValue;
    private final Pattern withValue;
    /// Options after which no script follows: the program is text or a module.
    private final Pattern last;

    /// The arguments of a program that identify it.
    ///
    /// @param script the index of the word that names the script or archive
    record Arguments(List<String> words, OptionalInt script) {}

    Interpreter(String names, String neutralLetters, String neutral, String neutralWithValue, String withValue,
            String last) {
        this.names = Pattern.compile(names);
        this.neutralLetters = neutralLetters;
        this.neutral = Pattern.compile(neutral);
        this.neutralWithValue = Pattern.compile(neutralWithValue);
        this.withValue = Pattern.compile(withValue);
        this.last = Pattern.compile(last);
    }

    static Optional<Interpreter> of(String executable) {
        return Stream.of(values()).filter(each -> each.isCalled(executable)).findFirst();
    }

    boolean isCalled(String executable) {
        return names.matcher(FileLookup.fileName(executable)).matches();
    }

    /// @param arguments without the interpreter's own name
    Arguments parse(List<String> arguments) {
        var words = new ArrayList<String>();
        int next = 0;
        while (next < arguments.size() && isOption(arguments.get(next))) {
            var option = withoutNeutralLetters(arguments.get(next++));
            if (option.equals("--")) {
                break;
            } else if (neutralWithValue.matcher(option).matches()) {
                next++;
            } else if (last.matcher(option).matches()) {
                words.add(option);
                words.addAll(arguments.subList(next, arguments.size()));
                return new Arguments(words, OptionalInt.empty());
            } else if (withValue.matcher(option).matches() && next < arguments.size()) {
                words.add(this == JAVA && option.matches("-classpath|--class-path") ? "-cp" : option);
                words.add(arguments.get(next++));
            } else if (!option.equals("-") && !neutral.matcher(option).matches()) {
                words.add(option);
            }
        }
        boolean isFile = next < arguments.size()
                && (this != JAVA || words.contains("-jar") || arguments.get(next).endsWith(".java"));
        var script = isFile ? OptionalInt.of(words.size()) : OptionalInt.empty();
        words.addAll(arguments.subList(Math.min(next, arguments.size()), arguments.size()));
        return new Arguments(words, script);
    }

    private boolean isOption(String word) {
        return word.length() > 1 && (word.startsWith("-") || (this == SHELL && word.startsWith("+")));
    }

    /// `-um` becomes `-m`, and `-u` becomes `-`.
    private String withoutNeutralLetters(String option) {
        int first = 1;
        while (first < option.length() && neutralLetters.indexOf(option.charAt(first)) >= 0) {
            first++;
        }
        return option.startsWith("-") ? "-" + option.substring(first) : option;
    }
}
