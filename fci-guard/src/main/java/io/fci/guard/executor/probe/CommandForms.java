package io.fci.guard.executor.probe;

import io.fci.guard.executor.process.ProcessControl;
import io.fci.guard.protocol.HandsRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The commands that a configured command leads to, through `sh -c`, wrappers such as `env`, and a script's first line.
final class CommandForms {
    private static final String PLAIN = "[\\p{L}\\p{N}/._:,=+@%-]";
    /// One command without quotes or expansions, so that its words are its arguments.
    private static final Pattern SIMPLE = Pattern.compile("(?:cd ++(?<directory>/" + PLAIN + "*+) *+(?:&&|;) *+)?"
            + "(?<words>" + PLAIN + "++(?: ++(?![0-9]>)" + PLAIN + "++)*+)(?: *+[0-9&]?(?:>>?|<)&? *+" + PLAIN + "++)*+");
    private static final Pattern ASSIGNMENT = Pattern.compile("([A-Za-z_]\\w*)=(.*)", Pattern.DOTALL);
    private static final Pattern FIRST_LINE = Pattern.compile("#![ \\t]*(/.*)");
    /// Scripts end with these only to stay alive, so unrelated processes have the same command line.
    private static final Pattern IDLE = Pattern
            .compile("(?:[^\0]*/)?(?:sleep\0inf(?:inity)?|tail\0-f\0/dev/null)\0");
    /// The kernel reads no more of a script's first line.
    private static final int MAX_LINE_BYTES = 256;
    private static final int MAX_FORMS = 8;
    private static final Map<String, Wrapper> WRAPPERS = Map.of("env", new Wrapper("-u|--unset", 0),
            "nice", new Wrapper("-n|--adjustment", 0), "ionice", new Wrapper("-[cn]|--class|--classdata", 0),
            "nohup", new Wrapper("", 0), "setsid", new Wrapper("", 0), "stdbuf", new Wrapper("-[ioe]", 0),
            "taskset", new Wrapper("", 1), "chrt", new Wrapper("", 1), "flock", new Wrapper("-[wE]|--timeout", 1),
            "timeout", new Wrapper("-[ks]|--kill-after|--signal", 1));

    /// @param argv its first word is an absolute path, unless the program is not in `PATH`
    /// @param environment the variables that tell this instance from others
    record Form(List<String> argv, Map<String, String> environment, Optional<String> directory) {
        String program() {
            return argv.getFirst();
        }

        List<String> arguments() {
            return argv.subList(1, argv.size());
        }

        /// Where relative paths begin.
        String base() {
            return directory.orElse("/");
        }
    }

    /// A program that runs its remaining arguments.
    ///
    /// @param withValue the options that take the next word
    /// @param operands the number of words between its options and the command
    private record Wrapper(String withValue, int operands) {}

    private CommandForms() {}

    /// The configured command comes first. Reads the programs' files, and so hangs if their storage does.
    static List<Form> of(HandsRequest.Spawn program) throws IOException {
        var forms = new ArrayList<Form>();
        var next = Optional.of(new Form(program.argv(), program.env(), program.directory()));
        while (next.isPresent() && forms.size() < MAX_FORMS) {
            var form = next.get();
            forms.add(form);
            next = ofShell(form).or(() -> ofWrapper(form));
            if (next.isEmpty()) {
                next = ofScript(form);
            }
            next = next.filter(each -> !isIdle(String.join("\0", each.argv()) + "\0"));
        }
        return forms;
    }

    /// @param commandLine as in `/proc`
    static boolean isIdle(String commandLine) {
        return IDLE.matcher(commandLine).matches();
    }

    private static Optional<Form> ofShell(Form form) {
        var argv = form.argv();
        if (argv.size() != 3 || !Interpreter.SHELL.isCalled(form.program()) || !argv.get(1).matches("-[a-z]*c")) {
            return Optional.empty();
        }
        var simple = SIMPLE.matcher(argv.getLast().strip());
        if (!simple.matches()) {
            return Optional.empty();
        }
        var words = new ArrayList<>(words(simple.group("words")));
        words.stream().filter(word -> !ASSIGNMENT.matcher(word).matches()).findFirst().filter("exec"::equals)
                .ifPresent(words::remove);
        return command(words, form.environment(), Optional.ofNullable(simple.group("directory")).or(form::directory));
    }

    private static Optional<Form> ofWrapper(Form form) {
        var wrapper = WRAPPERS.get(FileLookup.fileName(form.program()));
        if (wrapper == null) {
            return Optional.empty();
        }
        var words = form.arguments();
        int next = 0;
        while (next < words.size() && words.get(next).startsWith("-")) {
            next += words.get(next).matches(wrapper.withValue()) ? 2 : 1;
        }
        return command(words.subList(Math.min(next + wrapper.operands(), words.size()), words.size()),
                form.environment(), form.directory());
    }

    private static Optional<Form> ofScript(Form form) throws IOException {
        var file = Path.of(form.program());
        if (!file.isAbsolute() || !Files.isRegularFile(file) || !Files.isReadable(file)) {
            return Optional.empty();
        }
        try (var in = Files.newInputStream(file)) {
            var line = FIRST_LINE.matcher(new String(in.readNBytes(MAX_LINE_BYTES), StandardCharsets.UTF_8));
            if (!line.lookingAt()) {
                return Optional.empty();
            }
            // Somebody who names the interpreter skips the variables that this line sets.
            var interpreter = words(line.group(1).replaceFirst("(?<=/env)\\s+-S", " ")).stream()
                    .filter(word -> !ASSIGNMENT.matcher(word).matches());
            return command(Stream.concat(interpreter, form.argv().stream()).toList(), form.environment(),
                    form.directory());
        }
    }

    /// @param words may begin with assignments
    private static Optional<Form> command(List<String> words, Map<String, String> inherited,
            Optional<String> directory) {
        var environment = new HashMap<>(inherited);
        for (int i = 0; i < words.size(); i++) {
            var assignment = ASSIGNMENT.matcher(words.get(i));
            if (!assignment.matches()) {
                var argv = new ArrayList<>(words.subList(i, words.size()));
                argv.set(0, find(words.get(i), environment, directory.orElse("/")));
                return Optional.of(new Form(argv, environment, directory));
            }
            environment.put(assignment.group(1), assignment.group(2));
        }
        return Optional.empty();
    }

    private static String find(String program, Map<String, String> environment, String base) {
        if (program.contains("/")) {
            return FileLookup.absolute(base, program);
        }
        return Stream.of(environment.getOrDefault("PATH", ProcessControl.PATH).split(":", -1))
                .map(directory -> FileLookup.absolute(base, directory) + "/" + program)
                .filter(path -> Files.isExecutable(Path.of(path))).findFirst().orElse(program);
    }

    private static List<String> words(String text) {
        return List.of(text.strip().split("\\s+", -1));
    }
}
