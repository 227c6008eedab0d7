package io.fci.cli.option;

import io.fci.cli.output.Takeovers;
import io.fci.client.FailoverInstance;
import io.fci.v1.FailbackPolicy;
import io.fci.v1.SafetyPolicy;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/// Where a new instance runs, and when it goes elsewhere.
public final class PlacementOptions {
    @Option(names = "--possible", paramLabel = "NODE", split = ",", description = "Nodes it may run on, with commas between. Default: all.")
    private List<String> possible = new ArrayList<>();

    @Option(names = "--preferred", paramLabel = "NODE", split = ",", description = "Nodes in order of preference.")
    private List<String> preferred = new ArrayList<>();

    @Option(names = "--apart", paramLabel = "KEY", split = ",", description = "Never on a node that runs another group with one of these keys, with commas between.")
    private List<String> apart = new ArrayList<>();

    @Option(names = "--soft-apart", description = "With --apart: where there is no other node, all the same.")
    private boolean soft;

    @Option(names = "--priority", paramLabel = "N", description = "Who is placed first when several groups have to be: 0 to 1000. Default: 500.")
    private int priority = 500;

    @Option(names = "--failback", paramLabel = "WHEN", converter = FailbackConverter.class, description = "When it goes back to a preferred node that is back: never, immediate, or in a window of the day as HH:MM-HH:MM[@ZONE]. Default: never.")
    private FailbackPolicy failback = new FailbackConverter().convert("never");

    @Option(names = "--takeover", paramLabel = "POLICY", converter = Takeovers.class, description = "What has to be known of a lost owner before another node takes over: lease, lease-and-fence or manual. Default: lease.")
    private SafetyPolicy.Takeover takeover = SafetyPolicy.Takeover.TAKEOVER_LEASE;

    public void addTo(FailoverInstance instance) {
        instance.possibleNodes(possible).preferredNodes(preferred).takeover(takeover).failback(failback)
                .apart(apart, soft).priority(priority);
    }
}
