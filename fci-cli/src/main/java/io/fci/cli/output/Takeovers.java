package io.fci.cli.output;

import io.fci.v1.SafetyPolicy.Takeover;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Takeover policies as they are typed.
public final class Takeovers implements ITypeConverter<Takeover>, Iterable<String> {
    /// For shell completion.
    @Override
    public Iterator<String> iterator() {
        return List.of("lease", "lease-and-fence", "manual").iterator();
    }

    /// When that happens, after "another node takes over".
    static String words(Takeover takeover) {
        return switch (takeover) {
            case TAKEOVER_LEASE_AND_FENCE -> "when fencing or an operator confirms that the node is off";
            case TAKEOVER_MANUAL -> "when an operator confirms that the node is off";
            case TAKEOVER_LEASE, TAKEOVER_UNSPECIFIED, UNRECOGNIZED -> "when its lease has expired";
        };
    }

    @Override
    public Takeover convert(String value) {
        return switch (value) {
            case "lease" -> Takeover.TAKEOVER_LEASE;
            case "lease-and-fence" -> Takeover.TAKEOVER_LEASE_AND_FENCE;
            case "manual" -> Takeover.TAKEOVER_MANUAL;
            default -> throw new TypeConversionException(
                    "a takeover policy is lease, lease-and-fence or manual, not '" + value + "'");
        };
    }
}
