package io.fci.cli.option;

import io.fci.client.FailoverInstance;
import io.fci.v1.Group;
import io.fci.v1.IpAddress;
import io.fci.v1.Postgresql;
import io.fci.v1.Replication;
import io.fci.v1.Requirement;
import io.fci.v1.Resource;
import java.util.Optional;
import picocli.CommandLine.Option;

/// The options of a new group with replicated data.
public final class ReplicationOptions {
    @Option(names = "--postgres", paramLabel = "VERSION/NAME", description = "Run this PostgreSQL cluster, such as"
            + " 15/main, with a standby on each other possible node. Other layouts than Debian's need a file.")
    private String cluster;

    @Option(names = "--data-from", paramLabel = "NODE", description = "Node whose database is adopted. The others"
            + " get a clone; data that they have is renamed, not erased.")
    private String dataFrom;

    @Option(names = "--min-copies", paramLabel = "N", description = "Commits wait rather than go to fewer copies."
            + " Default: 2, or 1 with two hosts.")
    private Integer minCopies;

    @Option(names = "--read-ip", paramLabel = "ADDRESS/LEN", description = "Also create the group NAME-read, whose"
            + " virtual IP follows a standby that is ready for reads.")
    private String readAddress;

    public boolean isGiven() {
        return cluster != null || dataFrom != null || minCopies != null || readAddress != null;
    }

    /// @throws IllegalArgumentException if one option needs another
    public void addTo(FailoverInstance instance) {
        if (!isGiven()) {
            return;
        }
        if (cluster == null || dataFrom == null) {
            throw new IllegalArgumentException("a replicated database needs both --postgres and --data-from");
        }
        var replication = Replication.newBuilder().setDataFrom(dataFrom);
        Optional.ofNullable(minCopies).ifPresent(replication::setMinCopies);
        instance.postgresql(Postgresql.newBuilder().setCluster(cluster).build(), replication.build());
    }

    /// The group of `--read-ip`. Its address has the interface settings of the database's first one.
    public Optional<Group> readGroup(Group database) {
        var settings = database.getSpec().getResourcesList().stream().filter(Resource::hasIpAddress).findFirst()
                .map(Resource::getIpAddress).orElse(IpAddress.getDefaultInstance()).toBuilder().clearRoutes()
                .clearSource().clearProbePort();
        return Optional.ofNullable(readAddress).map(address -> FailoverInstance.named(database.getName() + "-read")
                .address(settings.setAddress(address).build())
                .possibleNodes(database.getSpec().getPlacement().getPossibleNodesList())
                .requires(Requirement.newBuilder()
                        .setGroup(Requirement.OnlineGroup.newBuilder().setName(database.getName()).setStandby(true))
                        .build())
                .toGroup());
    }
}
