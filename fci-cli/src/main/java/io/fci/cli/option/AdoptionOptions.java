package io.fci.cli.option;

import io.fci.v1.CreateGroupRequest;
import picocli.CommandLine.Option;

/// How a new group adopts replicated data. These options are never stored in its definition.
public final class AdoptionOptions {
    @Option(names = "--discard-unlogged", description = "Let a new group adopt a PostgreSQL database although that"
            + " empties its unlogged tables.")
    private boolean discardUnlogged;

    @Option(names = "--accept-data-loss", description = "Let a new group adopt the data on data_from although another"
            + " host may have newer data from a former group, as after a restore.")
    private boolean acceptDataLoss;

    @Option(names = "--reuse-standbys", description = "Let a new PostgreSQL group keep the stopped standbys on its"
            + " other hosts, such as those of Patroni, instead of cloning them.")
    private boolean reuseStandbys;

    public CreateGroupRequest.Builder addTo(CreateGroupRequest.Builder request) {
        return request.setDiscardUnlogged(discardUnlogged).setAcceptDataLoss(acceptDataLoss)
                .setReuseStandbys(reuseStandbys);
    }
}
