package io.fci.consensus.ratis.transport;

import io.fci.config.ClusterEra;
import java.util.Map;
import java.util.Optional;

/// What a node reports about its log to nodes of any era.
///
/// @param term of the last entry
/// @param index of the last entry; -1 without a log
/// @param revision of the applied state
/// @param members the API address of each node in its configuration file
/// @param running its [io.fci.consensus.ColdStart] is over
public record EraStatus(String node, Optional<ClusterEra> era, Optional<String> leader, long term, long index,
        long revision,
        Map<String, String> members, boolean running) {}
