package io.fci.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.fci.cli.CommandFixture;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.Tables;
import io.fci.cli.output.Terminal;
import io.fci.v1.CancelVoterChangeRequest;
import io.fci.v1.ClearGroupFailuresRequest;
import io.fci.v1.ConfirmNodeDownRequest;
import io.fci.v1.CreateGroupRequest;
import io.fci.v1.DependencyClause;
import io.fci.v1.DrainNodeRequest;
import io.fci.v1.Event;
import io.fci.v1.FenceNodeRequest;
import io.fci.v1.FencingDevice;
import io.fci.v1.Ipv6TunnelAddress;
import io.fci.v1.ListEventsRequest;
import io.fci.v1.PromoteNodesRequest;
import io.fci.v1.RemoveNodeRequest;
import io.fci.v1.RenameGroupRequest;
import io.fci.v1.Resource;
import io.fci.v1.ResumeNodeRequest;
import io.fci.v1.RevokeNodeLeaseRequest;
import io.fci.v1.RevokeTokenRequest;
import io.fci.v1.SafetyPolicy;
import io.fci.v1.SetLockRequest;
import io.fci.v1.SetMaintenanceRequest;
import io.fci.v1.UpdateNodeRequest;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `fci node`: what is asked of the cluster, and what a person has to type before it is.
class NodeCommandTest extends CommandFixture {
    /// A person who gives this answer to every question.
    private Terminal typing(String answer) {
        return new Terminal(new PrintWriter(out), new PrintWriter(err), false, _ -> Optional.of(answer));
    }

    @Test
    void onlyAnUnusedTokenIsReportedAsRevoked() {
        assertThat(fci("token", "n9", "--revoke")).isEqualTo(ExitCode.NOT_FOUND.number());
        assertThat(fci("token", "n2", "--revoke")).isEqualTo(ExitCode.NOT_FOUND.number());
        assertThat(err.toString()).contains("no token for n9", "the token for n2 was already used");
        assertThat(out.toString()).isEmpty();
        assertThat(fci("token", "n4", "--revoke")).isZero();
        assertThat(asked(RevokeTokenRequest.class)).extracting(RevokeTokenRequest::getNode).containsExactly("n4");
    }

    @Test
    void aNodeIsConfirmedDownOnlyByItsNameTypedAgain() {
        assertThat(fci("node", "confirm-down", "n2")).isEqualTo(ExitCode.USAGE.number());
        assertThat(err.toString()).contains("n2 is down: not heard for 512 ms", "pass --confirm n2");
        assertThat(fci(typing("n1"), "node", "confirm-down", "n2")).isEqualTo(ExitCode.USAGE.number());
        assertThat(asked(ConfirmNodeDownRequest.class)).isEmpty();
        assertThat(fci(typing("n2\n"), "node", "confirm-down", "n2", "-c", "rack 7")).isZero();
        var request = asked(ConfirmNodeDownRequest.class).getFirst();
        assertThat(request.getConfirmName()).isEqualTo("n2");
        assertThat(request.getComment()).isEqualTo("rack 7");
        assertThat(request.getIncarnation()).as("of the life that was shown").isEqualTo(17);
        assertThat(out.toString()).contains("n2 is confirmed to be down");
    }

    @Test
    void maintenanceAndLocksAreOfWhatIsNamedAndSayHowTheyEnd() {
        assertThat(fci("maintenance", "orders/app", "--for", "2h", "-c", "new disk")).isZero();
        assertThat(fci("maintenance", "nodes/n1")).isZero();
        assertThat(fci("maintenance", "orders", "--off")).isZero();
        assertThat(asked(SetMaintenanceRequest.class)).extracting(SetMaintenanceRequest::getName)
                .containsExactly("groups/orders/resources/app", "nodes/n1", "groups/orders");
        var first = asked(SetMaintenanceRequest.class).getFirst();
        assertThat(first.getDuration().getSeconds()).isEqualTo(7_200);
        assertThat(first.getReason()).isEqualTo("new disk");
        assertThat(asked(SetMaintenanceRequest.class)).extracting(SetMaintenanceRequest::getOn)
                .containsExactly(true, true, false);
        assertThat(fci("lock", "orders/app", "-c", "backup")).isZero();
        assertThat(fci("unlock", "orders/app")).isZero();
        assertThat(fci("lock", "orders")).isEqualTo(ExitCode.USAGE.number());
        assertThat(asked(SetLockRequest.class)).extracting(SetLockRequest::getOn).containsExactly(true, false);
        assertThat(out.toString()).contains(
                "orders/app is in maintenance for 2h, or until fci maintenance orders/app --off.",
                "nodes/n1 is in maintenance, until fci maintenance nodes/n1 --off.",
                "orders is no longer in maintenance; health monitoring has resumed.",
                "orders/app is locked, until fci unlock orders/app.", "orders/app is not locked.");
    }

    @Test
    @Tag("thorough")
    void aChangeWhoseAnswerIsLateIsCarriedOutOnce() {
        cluster.withholdAnswer.set(true);

        assertThat(fci("lock", "orders/app")).isZero();
        assertThat(asked(SetLockRequest.class)).hasSize(1);
    }

    @Test
    void hostsAreThoseOfInstances() {
        assertThat(fci("hosts")).isZero();
        assertThat(out.toString().lines()).first().asString().startsWith("# fci: begin ");
        assertThat(out.toString()).contains("10.77.0.50\torders.fci.test");
        assertThat(out.toString().lines()).last().isEqualTo("# fci: end");
    }

    @Test
    void aDrainSaysWhatMovedAndResumeBringsItBack() {
        assertThat(fci("drain", "n4", "-c", "new disk", "--to", "n1", "--parallel", "2", "--force")).isZero();
        var request = asked(DrainNodeRequest.class).getFirst();
        assertThat(request.getReason()).isEqualTo("new disk");
        assertThat(request.getTargetNode()).isEqualTo("n1");
        assertThat(request.getMaxParallel()).isEqualTo(2);
        assertThat(request.getForce()).isTrue();
        assertThat(out.toString()).contains("n4 is drained: orders moved away.");
        assertThat(fci("get", "nodes", "n4")).isZero();
        assertThat(out.toString()).contains("up, drained", "new disk (anna)");
        assertThat(fci("resume", "n4", "--failback")).isZero();
        assertThat(asked(ResumeNodeRequest.class).getFirst().getFailback()).isTrue();
        assertThat(out.toString()).contains("n4 accepts groups again. orders moves back if possible.");
    }

    @Test
    void everyDrainSaysWhatTheLossOfItsNodeWouldMean() {
        assertThat(fci("drain", "n1", "--dry-run")).isZero();
        assertThat(err.toString()).contains("Without it, the quorum holds.");
        for (var option : List.of("--force", "--keep-groups")) {
            out.getBuffer().setLength(0);
            assertThat(fci("drain", "n1", option, "-o", "json")).isZero();
            var json = JsonParser.parseString(out.toString()).getAsJsonObject();
            assertThat(json.getAsJsonObject("quorum").get("verdict").getAsString()).isEqualTo("VERDICT_HOLDS");
            assertThat(json.has("state")).as("the operation's fields").isEqualTo(option.equals("--force"));
        }
    }

    @Test
    void aNodeCanKeepWhatItHas() {
        assertThat(fci("drain", "n1", "--keep-groups")).isZero();
        assertThat(asked(DrainNodeRequest.class).getFirst().getKeepGroups()).isTrue();
        assertThat(out.toString()).contains("n1 takes no new groups; it keeps");
    }

    @Test
    void whyAGroupIsWhereItIsIsToldNodeByNode() {
        assertThat(fci("explain", "orders")).isZero();
        assertThat(out.toString()).contains("orders is online on n1: first start of orders", "n1  owns it, epoch 5",
                "n2  failover candidate 1", "n3  is closed to new groups by anna: new disk",
                "Next: if n1 is lost, n2 takes over.", "You can: fci resume n3");
        out.getBuffer().setLength(0);
        assertThat(fci("explain", "orders", "-o", "name")).isZero();
        assertThat(out.toString().lines()).containsExactly("n1", "n2");
    }

    @Test
    void failuresAreClearedForAGroupOrForOneResource() {
        assertThat(fci("clear", "orders")).isZero();
        assertThat(out.toString()).contains("the failures of orders are cleared, and it is online.");
        assertThat(fci("clear", "orders", "app")).isZero();
        assertThat(asked(ClearGroupFailuresRequest.class).getLast().getResource()).isEqualTo("app");
        assertThat(out.toString()).contains("the failures of orders/app are cleared; nothing had to start.");
    }

    @Test
    void aGroupGetsAnotherNameAndANodeGoes() {
        assertThat(fci("rename", "orders", "sales")).isZero();
        assertThat(asked(RenameGroupRequest.class).getFirst().getNewName()).isEqualTo("sales");
        assertThat(out.toString()).contains("orders was renamed to sales.");
        assertThat(fci("node", "remove", "n3", "--dry-run")).isZero();
        assertThat(asked(RemoveNodeRequest.class).getFirst().getValidateOnly()).isTrue();
        assertThat(out.toString()).contains("The request is valid. Nothing was changed.");
    }

    @Test
    void aVoterChangeIsFollowedAndAnEvenResultIsWarnedOf() {
        assertThat(fci("node", "promote", "n3")).isZero();
        assertThat(out.toString()).contains("The voters are n1, n2.  operation 12");
        assertThat(err.toString()).isEmpty();
        assertThat(fci("node", "promote", "n3", "nodes/n4", "--no-wait")).isZero();
        assertThat(asked(PromoteNodesRequest.class).getLast().getNamesList()).containsExactly("n3", "nodes/n4");
        assertThat(out.toString()).contains("continues in the background");
        assertThat(err.toString()).contains("warning: 4 voters tolerate no more failures than 3");
        assertThat(fci("node", "demote", "n4")).isZero();
        assertThat(out.toString()).contains("Nothing had to change.");
        assertThat(fci("node", "cancel-change")).isZero();
        assertThat(asked(CancelVoterChangeRequest.class)).hasSize(1);
    }

    @Test
    void aRemovalSaysWhatTheMachineStillKnows() {
        assertThat(fci("node", "remove", "n2", "--plaintext")).isZero();
        assertThat(out.toString()).isEqualTo("n2 was removed from the cluster.\n");
        assertThat(err.toString()).contains("n2 still has the cluster's configuration", "Change the secrets");
    }

    @Test
    void aLeaseIsRevokedOnlyAfterTheNameWasTyped() {
        assertThat(fci("node", "revoke-lease", "n2")).isEqualTo(ExitCode.USAGE.number());
        assertThat(asked(RevokeNodeLeaseRequest.class)).isEmpty();
        assertThat(fci(typing("n2"), "node", "revoke-lease", "n2")).isZero();
        assertThat(asked(RevokeNodeLeaseRequest.class).getFirst().getIncarnation()).isEqualTo(17);
    }

    @Test
    void anEmptyGroupHistorySaysWhatItOmits() {
        assertThat(fci("history", "orders", "--severity", "critical")).isZero();
        assertThat(out.toString().strip()).isEqualTo("no events of severity critical are recorded for orders;"
                + " omit the name to include node failures and warnings");
    }

    @Test
    void theHistoryIsToldOldestFirstWithTheCauseBeforeWhatFollowed() {
        assertThat(fci("history", "orders", "--since", "9h", "--severity", "error", "--author", "bob")).isZero();
        var request = asked(ListEventsRequest.class).getFirst();
        assertThat(request.getAuthor()).isEqualTo("bob");
        assertThat(request.getSubjectsList()).containsExactly("groups/orders");
        assertThat(request.getMinSeverity()).isEqualTo(Event.Severity.SEVERITY_ERROR);
        assertThat(request.hasSince()).isTrue();
        assertThat(out.toString().lines().toList()).satisfiesExactly(
                line -> assertThat(line).endsWith("! node n1 is lost"),
                line -> assertThat(line).endsWith("-> group orders starts on n2, epoch 7"));
    }

    @Test
    void scriptsGiveTheNameTwice() {
        assertThat(fci("node", "confirm-down", "n2", "--confirm", "n3")).isZero();
        assertThat(asked(ConfirmNodeDownRequest.class).getFirst().getConfirmName()).as("judged by the cluster")
                .isEqualTo("n3");
    }

    @Test
    void aNodeIsTurnedOffOnlyAfterItsNameWasTyped() {
        assertThat(fci("node", "fence", "n2")).isEqualTo(ExitCode.USAGE.number());
        assertThat(asked(FenceNodeRequest.class)).isEmpty();
        assertThat(fci("node", "fence", "n2", "--yes", "-c", "smoke")).isZero();
        assertThat(asked(FenceNodeRequest.class).getFirst().getComment()).isEqualTo("smoke");
        assertThat(out.toString()).contains("n2 is confirmed to be off");
    }

    @Test
    void aDeviceIsAddedToThoseThatAreThere() {
        assertThat(fci("node", "fencing", "n2", "--set", "pdu", "--agent", "fence_apc", "--param", "plug=3",
                "--run-on", "n1,n3", "--agent-timeout", "20s")).isZero();
        var sent = asked(UpdateNodeRequest.class).getFirst().getNode();
        assertThat(sent.getMeta().getEtag()).as("nobody else's change is overwritten").isEqualTo("3");
        assertThat(sent.getSpec().getFencingDevicesList()).extracting(FencingDevice::getId).containsExactly("ipmi",
                "pdu");
        assertThat(sent.getSpec().getFencingDevices(1).getLevel()).isEqualTo(2);
        assertThat(sent.getSpec().getFencingDevices(1).getTimeout().getSeconds()).isEqualTo(20);
        assertThat(fci("node", "fencing", "n2", "--remove", "pdu")).isEqualTo(ExitCode.USAGE.number());
        assertThat(fci("node", "fencing", "n2", "--set", "pdu")).isEqualTo(ExitCode.USAGE.number());
        assertThat(fci("node", "fencing", "n2", "--remove", "ipmi")).isZero();
        assertThat(asked(UpdateNodeRequest.class).getLast().getNode().getSpec().getFencingDevicesCount()).isZero();
    }

    @Test
    void timeoutsAndTheAddressDependencyApplyToEveryKindOfService() {
        assertThat(fci("create", "sql", "--ip", "10.77.0.50/24", "--process", "/bin/cat", "--unit", "mariadb",
                "--ocf", "heartbeat:Dummy", "--start-timeout", "15m", "--stop-timeout", "5m")).isZero();

        var group = asked(CreateGroupRequest.class).getFirst().getGroup();
        assertThat(group.getSpec().getResourcesList().subList(1, 4)).allSatisfy(service -> {
            assertThat(service.getPolicy().getStartTimeout().getSeconds()).isEqualTo(900);
            assertThat(service.getPolicy().getStopTimeout().getSeconds()).isEqualTo(300);
            assertThat(service.getDependsOn(0).getAnyOfList()).containsExactly("ip");
        });
        assertThat(Tables.groups("", List.of(group)).getLast()).contains(" 10.77.0.50 ");
    }

    @Test
    void aGroupIsCreatedWithOtherNames() {
        assertThat(fci("create", "sql", "--ip", "10.77.0.50/24", "--name", "sql.fci.test", "--alias",
                "db.fci.test",
                "--alias", "old.fci.test")).isZero();
        assertThat(asked(CreateGroupRequest.class).getFirst().getGroup().getSpec().getResources(1).getNetworkName()
                .getAliasesList()).containsExactly("db.fci.test", "old.fci.test");
        assertThat(fci("create", "sql", "--ip", "10.77.0.50/24", "--alias", "db.fci.test"))
                .isEqualTo(ExitCode.USAGE.number());
    }

    @Test
    void aGroupIsCreatedWithATunnelFromItsAddress() {
        assertThat(fci("create", "sql", "--ip", "10.77.0.50/24", "--ip6", "2001:db8::50/64", "--tunnel",
                "isatap:2001:db8:77::/64", "--name", "sql.fci.test")).isZero();
        var resources = asked(CreateGroupRequest.class).getFirst().getGroup().getSpec().getResourcesList();
        assertThat(resources.get(2)).isEqualTo(Resource.newBuilder().setId("tunnel")
                .addDependsOn(DependencyClause.newBuilder().addAnyOf("ip"))
                .setIpv6TunnelAddress(Ipv6TunnelAddress.newBuilder().setIpAddressResource("ip").setProtocol("isatap")
                        .setPrefix("2001:db8:77::/64"))
                .build());
        assertThat(resources.get(3).getDependsOnList()).hasSize(3);
        assertThat(fci("create", "sql", "--ip6", "2001:db8::50/64", "--tunnel", "6to4"))
                .isEqualTo(ExitCode.USAGE.number());
        assertThat(fci("create", "sql", "--ip", "10.77.0.50/24", "--tunnel", ":"))
                .isEqualTo(ExitCode.USAGE.number());
    }

    @Test
    void aGroupIsCreatedWithItsTakeoverPolicy() {
        assertThat(fci("create", "sql", "--ip", "10.77.0.50/24", "--takeover", "lease-and-fence", "--failback",
                "22:00-04:00@Europe/Berlin", "--apart", "db", "--priority", "900")).isZero();
        assertThat(asked(CreateGroupRequest.class).getFirst().getGroup().getSpec().getSafety().getTakeover())
                .isEqualTo(SafetyPolicy.Takeover.TAKEOVER_LEASE_AND_FENCE);
        var spec = asked(CreateGroupRequest.class).getFirst().getGroup().getSpec();
        assertThat(spec.getFailback().getWindowEnd()).isEqualTo("04:00");
        assertThat(spec.getFailback().getTimeZone()).isEqualTo("Europe/Berlin");
        assertThat(spec.getPlacement().getAntiAffinityKeysList()).containsExactly("db");
        assertThat(spec.getPriority()).isEqualTo(900);
        assertThat(fci("create", "sql", "--ip", "10.77.0.50/24", "--failback", "at night"))
                .isEqualTo(ExitCode.USAGE.number());
        assertThat(fci("create", "sql", "--ip", "10.77.0.50/24", "--takeover", "never"))
                .isEqualTo(ExitCode.USAGE.number());
    }
}
