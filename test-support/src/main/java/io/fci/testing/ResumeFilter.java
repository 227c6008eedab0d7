package io.fci.testing;

import java.util.Optional;
import java.util.Set;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.launcher.PostDiscoveryFilter;

/// Omits the classes that have a result in the directory that the property `test.resume` names.
public final class ResumeFilter implements PostDiscoveryFilter {
    private final Set<String> finished;

    public ResumeFilter() {
        this(ResultLog.fromProperty("test.resume"));
    }

    ResumeFilter(Optional<ResultLog> log) {
        finished = log.map(ResultLog::finishedClasses).orElse(Set.of());
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        return FilterResult.includedIf(ResultLog.classKey(test.getUniqueId()).filter(finished::contains).isEmpty());
    }
}
