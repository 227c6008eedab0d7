package io.fci.core.command;

import io.fci.core.state.Feature;
import io.fci.core.state.GroupName;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/// A command with who asks for it.
///
/// @param request set by clients, so that a retried request gets its first answer
/// @param principal who asks; empty: the cluster itself
/// @param target refuses the command if another group has taken the name
public record Proposal(Optional<Request> request, String principal, Command command, Optional<Target> target) {
    public Proposal(Optional<Request> request, String principal, Command command) {
        this(request, principal, command, Optional.empty());
    }

    /// The group that the caller read.
    ///
    /// @param uid empty: the caller has an etag from before [Feature#UID_PRECONDITIONS], which cannot belong to a group
    ///        that was created since
    public record Target(GroupName group, Optional<String> uid) {}

    /// Like [Command#needs], for the whole proposal.
    public Optional<Feature> needs() {
        return Stream.concat(command.needs().stream(), target.map(_ -> Feature.UID_PRECONDITIONS).stream())
                .max(Comparator.comparingInt(Feature::level));
    }

    /// @param id chosen by the client, unique per request
    /// @param digest of the request's content: the same id with other content is a mistake
    public record Request(String id, String digest) {}

    /// A proposal of the cluster's own parts.
    public static Proposal of(Command command) {
        return new Proposal(Optional.empty(), "", command);
    }
}
