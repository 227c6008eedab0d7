package io.fci.core.replication;

import static io.fci.core.replication.ToyCluster.A;
import static io.fci.core.replication.ToyCluster.DB;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Command;
import io.fci.core.replication.PostgresAccess.Scope;
import io.fci.core.state.Feature;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupRequirement;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.Node;
import io.fci.core.state.PostgresSettings;
import io.fci.core.state.Replicated;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourcePolicy;
import io.fci.core.state.ResourceSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Which addresses a copy of PostgreSQL is told to admit.
class PostgresAccessTest {
    private static final GroupSpec DATABASE = ToyCluster.database(List.of(), OptionalInt.empty(), false, 0);
    private static final int LEVEL = Feature.RESTRICTED_ACCESS.level();

    private final ToyCluster cluster = new ToyCluster(ToyCopy.Flaw.NONE);

    private PostgresAccess access() {
        return CopyGoals.of(cluster.state, cluster.db(), A, CopyGoals.RoleStep.STARTED).postgres().access();
    }

    private static GroupSpec withAddress(GroupSpec spec, String ip) {
        var address = new ResourceSpec(new ResourceName("ip"),
                List.of(new ResourceSpec.AnyOf(List.of(new ResourceName("main")))), ResourcePolicy.DEFAULT,
                new ResourceKind.IpAddress(ip, 24, Optional.empty(), ResourceKind.Announce.DEFAULT, true,
                        ResourceKind.Clients.DEFAULT));
        return spec.withResources(Stream.concat(spec.resources().stream(), Stream.of(address)).toList());
    }

    @Test
    void theAddressesFollowTheGroupAndThoseThatRequireIt() {
        var node = Node.Addresses.host(cluster.state.nodes().get(A).addresses().raft());
        cluster.create(DB, DATABASE);
        assertThat(access()).isEqualTo(new PostgresAccess(Scope.CONFIGURED, List.of(node)));

        cluster.update(DB, withAddress(DATABASE, "10.9.0.1"));
        var reader = withAddress(ToyCluster.process("/bin/reader"), "10.9.0.2");
        cluster.create(new GroupName("reads"), reader.withRequires(
                List.of(new GroupRequirement.OnlineGroup(DB, GroupRequirement.Where.STANDBY))));
        cluster.create(new GroupName("other"), withAddress(ToyCluster.process("/bin/other"), "10.9.0.3"));
        assertThat(cluster.state.group(new GroupName("other"))).isPresent();
        assertThat(access().addresses()).containsExactly(node, "10.9.0.1", "10.9.0.2");

        cluster.update(new GroupName("reads"), reader);
        assertThat(access().addresses()).containsExactly(node, "10.9.0.1");
    }

    @Test
    void anOlderGroupKeepsItsReachThroughTheUpgradeAndLaterUpdates() {
        cluster.state = cluster.state.atLevel(LEVEL - 1);
        assertThat(PostgresAccess.forCheck(cluster.state, Optional.empty()).scope())
                .isEqualTo(Scope.UPGRADE_UNFINISHED);
        cluster.create(DB, DATABASE);
        assertThat(access().scope()).isEqualTo(Scope.EVERY_ADDRESS);

        cluster.apply(new Command.RaiseLevel(LEVEL));
        cluster.runFor(5_000);
        cluster.update(DB, withAddress(DATABASE, "10.9.0.1"));
        cluster.update(DB, DATABASE);
        cluster.runFor(5_000);

        assertThat(cluster.db().replication().isPromoted()).isTrue();
        assertThat(access().scope()).isEqualTo(Scope.EVERY_ADDRESS);
        assertThat(PostgresAccess.forCheck(cluster.state, Optional.of(cluster.db())).scope())
                .isEqualTo(Scope.EVERY_ADDRESS);
        assertThat(PostgresAccess.forCheck(cluster.state, Optional.empty()).scope()).isEqualTo(Scope.CONFIGURED);
    }

    @Test
    void theParameterNeedsNodesThatEnforceIt() {
        var settings = PostgresSettings.of(new TreeMap<>(Map.of("Listen_Addresses", "localhost")), List.of());
        var kind = new Replicated(
                new Replicated.Postgresql("15/main", "", "", "", "postgres", 0, settings, Replicated.Tls.UNVERIFIED),
                DATABASE.replicated().orElseThrow().policy());
        var spec = DATABASE.withResources(
                List.of(new ResourceSpec(new ResourceName("main"), List.of(), ResourcePolicy.DEFAULT, kind)));
        assertThat(spec.needs()).contains(Feature.RESTRICTED_ACCESS);
    }
}
