package io.fci.api.validation;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.state.GroupSpec;
import io.fci.core.state.GroupSpec.FailoverPolicy;
import io.fci.core.state.ResourceKind.NetworkName;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourcePolicy;
import io.fci.core.state.ResourceSpec;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ServedZoneTest {
    private static final ServedZone ZONE = new ServedZone("prod", "fci.test", Optional.of("example.test"));

    private static GroupSpec named(String fqdn, String... aliases) {
        var name = new NetworkName(fqdn, 5, false, List.of(aliases), false);
        return new GroupSpec(List.of(), List.of(), FailoverPolicy.DEFAULT, List.of(new ResourceSpec(
                new ResourceName("name"), List.of(), ResourcePolicy.DEFAULT, name)), "");
    }

    private static String ofLength(int length, String zone) {
        var labels = ("x".repeat(62) + ".").repeat(4);
        return labels.substring(labels.length() - (length - zone.length())) + zone;
    }

    private static Optional<String> objection(GroupSpec spec) {
        return ZONE.objection(spec, Optional.empty());
    }

    @Test
    void aNameThatAGroupHasIsNotJudgedAnew() {
        var before = named("orders.old.test");
        assertThat(ZONE.objection(before, Optional.of(before))).isEmpty();
        assertThat(ZONE.objection(named("orders.old.test", "db.old.test"), Optional.of(before)).orElseThrow())
                .contains("'db.old.test'");
    }

    @Test
    void namesOfBothZonesAreFoundAndOthersAreNot() {
        assertThat(objection(named("orders.fci.test", "orders.example.test"))).isEmpty();
        assertThat(objection(named("orders.fci.test", "orders.example.org")).orElseThrow())
                .contains("'orders.example.org' is not in zone 'fci.test'", "'orders.fci.test'");
        assertThat(new ServedZone("prod", "fci.test", Optional.empty()).objection(named("orders.example.test"),
                Optional.empty()))
                .isPresent();
    }

    @Test
    void noInstanceIsCalledLikeTheCluster() {
        assertThat(objection(named("orders.fci.test", "prod.example.test")).orElseThrow())
                .contains("'prod.example.test' begins with 'prod', the name of the cluster");
        assertThat(objection(named("prod1.fci.test"))).isEmpty();
    }

    @Test
    void aNameWithoutRoomForItsMarkerIsRefusedWhereItWouldNeedOne() {
        assertThat(objection(named(ofLength(248, "example.test")))).isEmpty();
        assertThat(objection(named("orders.fci.test", ofLength(249, "example.test"))).orElseThrow())
                .contains("has 249 characters; at most 248");
        assertThat(objection(named(ofLength(253, "fci.test")))).as("the nodes answer it").isEmpty();
    }
}
