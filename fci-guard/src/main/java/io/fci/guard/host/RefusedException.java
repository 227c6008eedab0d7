package io.fci.guard.host;

import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsReason;
import java.util.Map;

/// What was asked was not done, for an expected reason.
public final class RefusedException extends Exception {
    /// The fact that says what this machine lacks.
    public static final String LACKS = "lacks";

    private final HandsReason reason;
    private final Map<String, String> facts;

    public RefusedException(HandsReason reason, String sentence, Map<String, String> facts) {
        super(sentence);
        this.reason = reason;
        this.facts = facts;
    }

    public RefusedException(HandsReason reason, String sentence) {
        this(reason, sentence, Map.of());
    }

    /// This machine lacks something that was specified.
    ///
    /// @param words to follow the node's name: "has no user 'web'"
    /// @param what it is, for programs, and its name
    public static RefusedException lacking(String words, String what, String name) {
        return new RefusedException(HandsReason.INVALID, "this node " + words, Map.of(what, name, LACKS, words));
    }

    public HandsAnswer.Refused answer() {
        return new HandsAnswer.Refused(reason, getMessage(), facts);
    }
}
