package io.fci.guard.protocol;

import java.util.regex.Pattern;

/// Decides which variables and parameters hold secrets, so that the guard and the daemon hide the same values.
public final class SecretNames {
    /// The `fci` command does not depend on this module and has a copy; `GroupSecretsTest` keeps the two equal.
    private static final Pattern NAME = Pattern.compile("PASS|PWD|SECRET|TOKEN|KEY|CREDENTIAL|AUTH$",
            Pattern.CASE_INSENSITIVE);

    private SecretNames() {}

    public static boolean isSecret(String name) {
        return NAME.matcher(name).find();
    }
}
