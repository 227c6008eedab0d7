package io.fci.consistency;

import java.util.Map;
import java.util.Optional;

/// How a call ended.
sealed interface ApiReply {
    default boolean isAnswer() {
        return !(this instanceof NotDone || this instanceof MaybeDone);
    }

    /// The write was applied.
    ///
    /// @param generation 0 for a delete
    /// @param group empty if the response has no specification
    record Written(long revision, String etag, long generation, Optional<GroupVersion> group) implements ApiReply {
        static Written deleted(long revision) {
            return new Written(revision, "", 0, Optional.empty());
        }
    }

    /// The result of a get or a list.
    record Found(long revision, Map<String, GroupVersion> groups) implements ApiReply {}

    /// A promise that the request had not been applied, and that this call never applies it.
    record Rejected(String reason) implements ApiReply {
        static final Rejected NOT_FOUND = new Rejected("GROUP_NOT_FOUND");
        static final Rejected EXISTS = new Rejected("GROUP_EXISTS");
        static final Rejected ETAG_MISMATCH = new Rejected("ETAG_MISMATCH");
    }

    /// No answer, and a promise that this call never applies anything.
    record NotDone() implements ApiReply {}

    /// No answer. The write may be applied at any time after the call began, or never.
    record MaybeDone() implements ApiReply {}

    /// A rejection that the log has recorded. [FinalAnswers] replaces it before the search.
    record FinalRejection(Rejected rejection) implements ApiReply {}
}
