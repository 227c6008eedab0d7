package io.fci.cli.keepalived;

import static io.fci.cli.keepalived.ImportNote.Result.IGNORED;
import static io.fci.cli.keepalived.ImportNote.Result.LOST;
import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Durations;
import io.fci.v1.FailbackPolicy;
import io.fci.v1.Group;
import io.fci.v1.GroupSpec;
import io.fci.v1.Requirement;
import io.fci.v1.Resource;
import io.fci.v1.Route;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// In configurations, ';' stands for a line break.
class KeepalivedImportTest {
    private static final Path GATEWAY = Path.of("src/test/resources/keepalived/gateway.conf");

    @TempDir
    Path directory;

    @Test
    void aSyncGroupInASharedFileBecomesOneRankedGroup() {
        var imported = KeepalivedImport.of(List.of(GATEWAY.toString()));
        assertThat(imported.notes()).noneMatch(note -> note.result() == LOST || note.result() == IGNORED);
        assertThat(imported.groups()).extracting(Group::getName).containsExactly("gateway");
        var spec = imported.groups().getFirst().getSpec();
        assertThat(spec.getPlacement().getPreferredNodesList()).containsExactly("n2", "n1");
        assertThat(spec.getFailback().getStableFor().getSeconds()).isEqualTo(5);
        assertThat(spec.getResourcesList()).filteredOn(Resource::hasIpAddress)
                .extracting(each -> each.getIpAddress().getAddress())
                .containsExactly("10.77.0.50/24", "10.77.0.51/24", "2001:db8::50/128", "198.51.100.2/29");
        assertThat(spec.getResources(1).getIpAddress().getRoutesList()).containsExactly(Route.newBuilder()
                .setDestination("192.0.2.0/24").setGateway("10.77.0.1").setMetric(7).setTable(9).setSource(true)
                .build());
        assertThat(spec.getResources(3).getIpAddress().getRoutes(0).getDestination()).isEqualTo("default");
        assertThat(spec.getPlacement().getRequiresList()).hasSize(5).filteredOn(each -> !each.getStrict())
                .containsExactly(Requirement.newBuilder()
                        .setExec(new ScriptCall(List.of("/usr/bin/env", "killall", "-0", "haproxy"), "nobody").exec())
                        .setInterval(Durations.fromMillis(500)).setTimeout(Durations.fromMillis(500)).setFailures(2)
                        .setPasses(3).setName("proxy").setWeight(20).build());
    }

    @Test
    void aCheckOfTheNodesOwnAddressRunsEachNodesCommand() throws Exception {
        var files = new ArrayList<String>();
        for (int node = 1; node <= 2; node++) {
            files.add("n" + node + "=" + Files.writeString(directory.resolve("own" + node), """
                    vrrp_script own { script "/bin/echo 10.0.0.1%d 'a b'" }
                    vrrp_instance v { virtual_ipaddress { 10.0.0.1 }
                    track_script { own }
                    }
                    """.formatted(node).replace("{ ", "{\n").replace(" }", "\n}")));
        }
        var imported = KeepalivedImport.of(files);
        assertThat(imported.count(LOST)).isZero();
        var checks = imported.groups().getFirst().getSpec().getPlacement().getRequiresList();
        assertThat(checks).extracting(Requirement::getName).containsExactly("own");
        var check = new ProcessBuilder(checks.getFirst().getExec().getCommandList());
        check.environment().put("FCI_NODE", "n2");
        assertThat(check.start().getInputStream()).hasContent("10.0.0.12 a b");
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.1, http://10.0.0.1:80/, 0, 1", "10.0.0.1, http://10.0.0.1/, -20, 0",
            "10.0.0.1, http://10.0.0.12/, 0, 0", "fd00::1, http://[FD00:0::1]:80/, 0, 1"})
    void aStrictCheckOfTheGroupsOwnAddressIsLost(String address, String url, int weight, int lost) throws Exception {
        var file = Files.writeString(directory.resolve("vip"), """
                vrrp_script vip { script "/usr/bin/curl %s" }
                vrrp_instance v { virtual_ipaddress { %s }
                track_script { vip weight %d }
                }
                """.formatted(url, address, weight).replace("{ ", "{\n").replace(" }", "\n}"));
        assertThat(KeepalivedImport.of(List.of(file.toString())).count(LOST)).isEqualTo(lost);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            track_script { s }                       | mapped: s: a strict requirement
            track_script { s weight -11 }            | mapped: s: a requirement
            track_script { s weight 10 }             | changed: s: weight 10 alone does not let priority 100 beat 110
            nopreempt;track_script { s weight 50 }   | changed: s: a node with nopreempt
            track_script { absent }                  | ignored: absent
            state MASTER;nopreempt                   | ignored: nopreempt
            advert_int 1                             | unneeded: advert_int
            advert_itn 1                             | ignored: advert_itn
            use_vmac                                 | lost: use_vmac
            smtp_alert off                           | unneeded: smtp_alert
            notify_stop /a                           | lost: notify_stop
            notify "cd /a && ./b"                    | lost: notify: it is unclear which command
            virtual_routes { blackhole 10.1.0.0/16 } | lost: blackhole
            virtual_ipaddress { fe80::1/64 }         | lost: fe80::1/64
            @n2 virtual_ipaddress { 10.0.0.9 }       | lost: 10.0.0.9: the address or its routes are missing or different on node n1
            @n1 track_script { s }                   | changed: s: differs between the nodes
            @n3 priority 1                           | lost: @
            @n1 interface a;@n2 interface b          | changed: interface: the nodes use different interface names
            };virtual_server 10.0.0.1 80 { }         | lost: virtual_server
            """)
    void classifies(String settings, String note) throws IOException {
        assertThat(pair(settings).notes()).anyMatch(each -> each.toString().contains(note));
    }

    @Test
    void onlyAHigherPriorityThatPreemptsFailsBack() throws IOException {
        assertThat(spec("").getFailback().getMode()).isEqualTo(FailbackPolicy.Mode.MODE_IMMEDIATE);
        assertThat(spec("nopreempt").hasFailback()).isFalse();
        assertThat(spec("priority 7").hasFailback()).isFalse();
    }

    @Test
    void notifyScriptsTellAFaultFromAMoveAndCannotFail() throws IOException, InterruptedException {
        var process = spec("track_script { s };notify_backup /bin/false;notify \"echo '$a  b'\"").getResources(1)
                .getProcess();
        assertThat(run(process.getCommandList())).isEqualTo("0 $a  b INSTANCE v110 MASTER 110");
        assertThat(run(process.getStopCommandList())).isEqualTo("0 $a  b INSTANCE v110 FAULT 110");
        Files.createFile(directory.resolve("healthy"));
        assertThat(run(process.getStopCommandList())).isEqualTo("0 $a  b INSTANCE v110 BACKUP 110");
        assertThat(run(spec("notify_backup /bin/false").getResources(1).getProcess().getStopCommandList()))
                .isEqualTo("0");
    }

    @ParameterizedTest
    @CsvSource({"track_script { s weight 0 reverse }, '', 1", "track_file { f weight 0 }, 0, 0",
            "track_file { f weight 0 }, -10, 1"})
    void generatedChecksFollowTheFile(String tracker, String content, String status)
            throws IOException, InterruptedException {
        var command = spec(tracker).getPlacement().getRequires(0).getExec().getCommandList();
        assertThat(run(command)).isEqualTo("0");
        Files.writeString(directory.resolve("healthy"), content);
        assertThat(run(command)).isEqualTo(status);
    }

    @Test
    void passwordsAppearNowhere() throws IOException {
        for (var form : List.of("auth_pass hunter2", "auth_pass a}hunter2", "auth_pass \"hunter2", "auth_pass;hunter2",
                "auth_pass=hunter2")) {
            assertThat(pair("authentication { " + form + " }").toString()).contains("authentication")
                    .doesNotContain("hunter2");
        }
    }

    @Test
    void nodesAreNamedByFileOrElseByDirectory() {
        assertThat(ImportSource.of(List.of("keepalived-LB1.conf", "keepalived.conf.lb2", "x=y")))
                .extracting(ImportSource::node).containsExactly("lb1", "lb2", "x");
        assertThat(ImportSource.of(List.of("a/keepalived.conf", "b/etc/keepalived/keepalived.conf")))
                .extracting(ImportSource::node).containsExactly("a", "b");
        assertThatThrownBy(() -> ImportSource.of(List.of("a", "a"))).hasMessageContaining("NODE=FILE");
    }

    @Test
    void interfacesOfAddressesAndRoutesAreTracked() throws IOException {
        var spec = spec(
                "interface a;virtual_ipaddress { 10.1.0.1 dev b;10.2.0.1 dev c no_track };virtual_routes { default dev d }");
        assertThat(spec.getPlacement().getRequiresList()).allMatch(Requirement::getStrict)
                .extracting(Requirement::getLink).containsExactly("a", "b", "d");
    }

    @Test
    void theFirstOfTwoProcessesIsTracked() throws IOException {
        assertThat(spec("track_process { p } };vrrp_track_process p {;process a.b;process c").getPlacement()
                .getRequires(0).getExec().getCommandList())
                .containsExactly("/usr/bin/pgrep", "-x", "a\\.b");
    }

    @Test
    void aMasterWithoutAPriorityOutranksEveryBackup() throws IOException {
        var groups = shared("vrrp_instance a {;@n2 priority 200;@n1 state MASTER;virtual_ipaddress { 10.0.0.1 } }");
        assertThat(groups.getFirst().getSpec().getPlacement().getPreferredNodesList()).containsExactly("n1", "n2");
    }

    @Test
    void instancesWithoutAddressesAreMatchedByRouterId() throws IOException {
        var groups = shared("""
                @n1 vrrp_instance primary {;@n2 vrrp_instance standby {;virtual_router_id 7;notify_master /a;}
                vrrp_instance other {;virtual_router_id 8;notify_master /b;}
                """);
        assertThat(groups).hasSize(2).allSatisfy(
                group -> assertThat(group.getSpec().getPlacement().getPossibleNodesList()).containsExactly("n1", "n2"));
    }

    @Test
    void textAfterAWeightOrThresholdDoesNotResetIt() throws IOException {
        var check = spec("track_script { t } };vrrp_script t {;script /a;weight -20,;fall 3,").getPlacement()
                .getRequires(0);
        assertThat(check.getStrict()).isFalse();
        assertThat(check.getFailures()).isEqualTo(3);
    }

    @Test
    void theFirstOfTwoEntriesForACheckCounts() throws IOException {
        assertThat(spec("track_script { s weight -20;s }").getPlacement().getRequiresList())
                .extracting(Requirement::getStrict).containsExactly(false);
    }

    @ParameterizedTest
    @CsvSource({"2>&1", "2>&1 | cat", "|| true"})
    void aNotifyScriptWithShellSyntaxStillGetsItsArguments(String syntax) throws IOException, InterruptedException {
        var process = spec("notify \"echo 'a|b' " + syntax + "\"").getResources(1).getProcess();
        assertThat(run(process.getCommandList())).isEqualTo("0 a|b INSTANCE v110 MASTER 110");
    }

    private List<Group> shared(String text) throws IOException {
        var file = Files.writeString(directory.resolve("shared.conf"), text.replace(';', '\n'));
        return KeepalivedImport.of(List.of(file.toString())).groups();
    }

    private GroupSpec spec(String settings) throws IOException {
        return pair(settings).groups().getFirst().getSpec();
    }

    private KeepalivedImport pair(String settings) throws IOException {
        return KeepalivedImport.of(List.of("n2=" + file(100, settings), "n1=" + file(110, settings)));
    }

    private Path file(int priority, String settings) throws IOException {
        return Files.writeString(directory.resolve(priority + ".conf"), """
                vrrp_script s { script "test -e healthy";timeout 30 }
                track_file f { file healthy }
                vrrp_instance v%d {;priority %d;virtual_ipaddress { 10.0.0.1 };%s;}
                """.formatted(priority, priority, settings).replace(';', '\n'));
    }

    /// The exit status and the output.
    private String run(List<String> command) throws IOException, InterruptedException {
        var process = new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
        assertThat(process.waitFor(scaled(2), TimeUnit.MINUTES)).isTrue();
        return (process.exitValue() + " " + new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .strip();
    }
}
