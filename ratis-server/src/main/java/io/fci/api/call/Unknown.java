package io.fci.api.call;

import io.fci.config.Spelling;
import io.fci.v1.ErrorReason;
import io.grpc.StatusRuntimeException;
import java.util.Collection;

/// The answer to a name that nothing has: what there is, and what was perhaps meant.
public final class Unknown {
    private static final int MOST_SHOWN = 20;

    /// Typing mistakes: one letter wrong, missing, too many, or two of them.
    private static final int NEAR = 2;

    private Unknown() {}

    /// @param what "group", "node"
    public static StatusRuntimeException of(ErrorReason reason, String what, String name, Collection<String> known) {
        var shown = String.join(", ", known.stream().limit(MOST_SHOWN).toList());
        var there = known.isEmpty()
                ? "there are no " + what + "s"
                : what + "s: " + shown + (known.size() > MOST_SHOWN ? ", ..." : "");
        return Statuses.of(reason, "there is no " + what + " '" + name + "' (" + there + ")", "name", name, "similar",
                similar(name, known));
    }

    /// Names that were perhaps meant, with commas between; empty: there are none.
    public static String similar(String name, Collection<String> known) {
        return String.join(", ",
                known.stream().filter(k -> Spelling.distance(k, name) <= NEAR).limit(MOST_SHOWN).toList());
    }
}
