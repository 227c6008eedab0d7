package io.fci.guard.executor.process;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Variables that make the dynamic loader, the C library or a shell load code or write files. The programs that set up
/// a process (sh, prlimit, setpriv) run as root, so only the final program may get these.
final class LoaderVariables {
    private static final List<String> PREFIXES = List.of("LD_", "MALLOC_", "BASH");
    private static final Set<String> NAMES = Set.of("GCONV_PATH", "GETCONF_DIR", "GLIBC_TUNABLES", "HOSTALIASES",
            "LOCALDOMAIN", "LOCPATH", "NIS_PATH", "NLSPATH", "RESOLV_HOST_CONF", "RES_OPTIONS", "TZDIR", "LANGUAGE",
            "ENV", "SHELLOPTS", "PS4", "IFS", "OPENSSL_CONF", "OPENSSL_ENGINES", "OPENSSL_MODULES", "KRB5_CONFIG");

    private LoaderVariables() {}

    static boolean includes(String name) {
        for (var prefix : PREFIXES) {
            if (name.startsWith(prefix)) {
                return true;
            }
        }
        return NAMES.contains(name);
    }

    /// The command that sets these variables, if `given` has any, and then becomes `argv`.
    static List<String> setting(Map<String, String> given, List<String> argv) {
        var command = new ArrayList<String>();
        for (var variable : given.entrySet()) {
            if (includes(variable.getKey())) {
                command.add(variable.getKey() + "=" + variable.getValue());
            }
        }
        if (command.isEmpty()) {
            return argv;
        }
        command.addFirst("/usr/bin/env");
        if (argv.getFirst().contains("=")) {
            // env would take this path for another assignment.
            command.addAll(List.of("/usr/bin/nice", "-n", "0"));
        }
        command.addAll(argv);
        return command;
    }
}
