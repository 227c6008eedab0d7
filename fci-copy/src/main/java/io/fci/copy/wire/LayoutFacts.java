package io.fci.copy.wire;

import java.util.SortedMap;

/// What a node's files say about a copy that does not exist yet.
///
/// @param settings that must be equal on all nodes
/// @param dataBytes a lower bound of the size of the data; 0 except on its source
public record LayoutFacts(SortedMap<String, String> settings, long dataBytes, long freeBytes) {}
