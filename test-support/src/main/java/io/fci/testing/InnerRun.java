package io.fci.testing;

import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/// Runs sample classes from within a test of a listener or an extension, unseen by the listeners of the outer run.
public final class InnerRun {
    private InnerRun() {}

    public static TestExecutionSummary execute(LauncherDiscoveryRequestBuilder request,
            TestExecutionListener... listeners) {
        var summary = new SummaryGeneratingListener();
        var config = LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false)
                .enablePostDiscoveryFilterAutoRegistration(false).addTestExecutionListeners(listeners).build();
        LauncherFactory.create(config).execute(request.enableImplicitConfigurationParameters(false).build(), summary);
        return summary.getSummary();
    }
}
