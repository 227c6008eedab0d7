package io.fci.cli.apply;

import io.fci.v1.CreateGroupRequest;
import java.util.List;
import java.util.function.Consumer;

/// The data that the caller gives up in this run.
///
/// @param creation completes each request that creates a group
/// @param discard for each request that may stop or move a primary
public record AcceptedLosses(Consumer<CreateGroupRequest.Builder> creation, List<String> discard) {
    public static final AcceptedLosses NONE = new AcceptedLosses(_ -> {}, List.of());
}
