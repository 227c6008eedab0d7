package io.fci.guard.executor.process;

/// The resource whose processes print into one output file.
public record OutputSource(String group, String resource) {}
