package io.fci.acceptance;

import static io.fci.acceptance.Eventually.eventually;
import static io.fci.acceptance.Eventually.eventuallyContains;
import static io.fci.acceptance.Eventually.eventuallySucceeds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

/// Start scripts that leave their cgroup, on a machine with systemd, logind and podman. The services are `sleep 7001`
/// and so on; an administrator's processes are `sleep 9000` and must survive every test.
@Tag("agents")
@TestInstance(Lifecycle.PER_CLASS)
class ContainmentIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String SERVICES = "pgrep -f '^[a-z/]*sleep 7[0-9]{3}$'";
    private static final String BYSTANDERS = "pgrep -f '^[a-z/]*sleep 9000$'";
    private static final String PROCESS = "--process /srv/start";
    private static final String UNIT = "--unit app.service";
    private static final String ONE_SHOT = PROCESS + " --remain-after-exit";
    /// Four services that must end up in FCI's cgroups, and four in scopes of their own.
    private static final String ESCAPES = """
            su app -c 'setsid -f sleep 7001'
            su - app -c 'setsid -f sleep 7002'
            runuser - app -c 'setsid -f sleep 7003'
            env -i su - app -c 'setsid -f sleep 7004'
            setsid -f sh -c 'echo 0 > /sys/fs/cgroup/system.slice/admin.service/cgroup.procs; exec sleep 7005'
            systemd-run --scope setsid -f sleep 7006
            su - -c 'systemd-run --scope setsid -f sleep 7007'
            podman run -d --rm localhost/busybox sh -c 'trap exit TERM; sleep 7008 & wait'
            """;

    @AutoClose
    private DebianMachines machines;
    private List<String> bystanders;
    /// The history also has the events of deleted groups with the same name.
    private List<String> earlierEvents = List.of();

    @BeforeAll
    void up() {
        machines = DebianMachines.up(1);
        machines.install();
        machines.cluster();
        run("""
                set -e
                useradd -m app
                cd /etc/systemd/system
                printf '[Service]\\nExecStart=/srv/start\\n' > app.service
                printf '[Service]\\nExecStart=/bin/sleep 7100\\nRestart=always\\n' > other.service
                printf '[Service]\\nExecStart=/bin/sleep 7200\\nUser=app\\nPAMName=su\\n' > pam.service
                systemctl daemon-reload
                systemd-run --unit admin sleep 9000
                su - app -c 'setsid -f sleep 9000' > /dev/null 2>&1
                podman run -d localhost/busybox sleep 9000
                """);
        bystanders = eventually("the bystanders run", LIMIT, () -> lines(BYSTANDERS), pids -> pids.size() == 3);
    }

    @AfterEach
    void bystandersSurvive() {
        machines.on("n1", "fci delete g --force");
        assertThat(lines(BYSTANDERS)).isEqualTo(bystanders);
    }

    private String run(String command) {
        var ran = machines.on("n1", command);
        ran.orFail();
        return ran.out();
    }

    private List<String> lines(String command) {
        return machines.on("n1", command).out().lines().toList();
    }

    private void create(String options, String script) {
        earlierEvents = events();
        run("cat > /srv/start <<'END'\n#!/bin/sh\n" + script + "\nEND\nchmod +x /srv/start; fci create g --no-wait "
                + options);
    }

    /// Without the padding of the table, which depends on the other rows.
    private List<String> events() {
        return lines("fci history g | tr -s ' '");
    }

    private String awaitEvent(String text) {
        return eventually("the history says: " + text, LIMIT, () -> events().stream()
                .filter(event -> event.contains(text) && !earlierEvents.contains(event)).findFirst(),
                Optional::isPresent).orElseThrow();
    }

    private void awaitServices(int inside, int adopted) {
        var cgroups = "for pid in $(" + SERVICES + "); do grep ^0:: /proc/$pid/cgroup; done";
        eventually("the services are contained", LIMIT, () -> lines(cgroups), all -> {
            var links = lines("readlink /run/fci/adopted/* | sed s,/sys/fs/cgroup,0::,");
            return all.stream().filter(cgroup -> cgroup.contains("/fci.s")).count() == inside
                    && all.stream().filter(cgroup -> links.stream().anyMatch(cgroup::startsWith)).count() == adopted;
        });
        machines.owner("n1", "g");
    }

    private void deleteLeavesNothing() {
        assertThat(run("fci delete g --force > /dev/null && { " + SERVICES + " -a || true; }")).isBlank();
    }

    @Test
    void aStopEndsAllDescendants() {
        for (var options : List.of(PROCESS, UNIT, ONE_SHOT)) {
            create(options, ESCAPES + (options.equals(ONE_SHOT) ? "" : "exec sleep infinity"));
            awaitServices(4, 4);
            deleteLeavesNothing();
        }
    }

    @Test
    void aUnitWithAPamSessionStaysInTheSlice() {
        create("--unit pam.service", "");
        awaitServices(1, 0);
        deleteLeavesNothing();
    }

    @Test
    void aUnitThatAsksForASessionGetsOne() {
        run("""
                cd /etc/systemd/system
                { cat pam.service; echo Environment=XDG_SESSION_CLASS=background; } > session.service
                systemctl daemon-reload
                """);
        create("--unit session.service", "");
        awaitServices(0, 1);
        assertThat(run("grep -z XDG_RUNTIME_DIR /proc/$(" + SERVICES + ")/environ")).contains("/run/user/");
        deleteLeavesNothing();
    }

    @Test
    void theLauncherKillsThemWhileTheGuardHangs() {
        create(PROCESS, ESCAPES + "exec sleep infinity");
        awaitServices(4, 4);
        // The guard must still be there afterwards, or its successor could have done it.
        run("guard=$(cat /run/fci/guard.pid); kill -STOP $guard; while " + SERVICES
                + " > /dev/null; do sleep 0.1; done; kill -KILL $guard");
        awaitServices(4, 4);
        deleteLeavesNothing();
    }

    @Test
    void aServiceRequestedFromSystemdFailsTheResourceAndNamesTheRemedy() {
        fails(PROCESS, "exec systemd-run --wait -p Restart=always sleep 7300", "systemd-run --scope");
        fails(ONE_SHOT, "/usr/bin/systemd-run -q -p Type=exec --unit named sleep 7301", "asked for named.service");
        fails(UNIT, "systemctl start --wait other", "make it a systemd_unit");
    }

    @Test
    void aRequestIsNoticedAlthoughItsClientHasExitedBeforeTheUnitStarts() {
        run("""
                cd /etc/systemd/system
                printf '[Service]\\nType=oneshot\\nExecStart=/bin/sleep 1\\n' > delay.service
                printf '[Unit]\\nWants=delay.service\\nAfter=delay.service\\n' > late.service
                printf '[Service]\\nExecStart=/bin/sleep 7302\\n' >> late.service
                systemctl daemon-reload
                """);
        fails(PROCESS, "systemctl start --no-block late; exec sleep infinity", "asked for late.service");
        fails(PROCESS, "systemd-run --no-block --unit named sleep 7303; exec sleep infinity", "asked for named");
    }

    @Test
    void aUnitThatSomebodyElseStartsAtTheSameTimeSurvivesTheResourceAndACrashOfFci() {
        // The resource's own request fails, because it is not root.
        create(PROCESS + " --user app", "while :; do systemctl start --no-ask-password other; sleep 0.2; done");
        machines.owner("n1", "g");
        await("it has asked", "fci logs g | grep 'Failed to start other'");
        run("systemctl start other");
        awaitEvent("asked for other.service");
        await("the log knows the service", "fci explain g | grep 'waits for an operator\\|is blocked'");
        await("the guard knows that", "test ! -L /run/fci/delegated/other.service");
        var pid = lines("systemctl show -p MainPID other");
        for (var crash : List.of("kill -KILL $(cat /run/fci/guard.pid)", "systemctl kill -s KILL fci")) {
            var guard = run("cat /run/fci/guard.pid").strip();
            machines.on("n1", crash);
            await("there is a new guard", "grep -vx " + guard + " /run/fci/guard.pid");
            machines.awaitNodes();
        }
        assertThat(run("fci explain g")).contains("is blocked", "may still run on n1");
        run("fci delete g --force");
        assertThat(lines("systemctl show -p MainPID other; systemctl stop other")).isEqualTo(pid)
                .doesNotContain("MainPID=0");
    }

    @Test
    void aServiceThatTheLogDoesNotKnowEndsWithTheOwnership() {
        var request = "until rm /run/request; do sleep 0.1; done 2> /dev/null; systemctl start other; sleep infinity";
        for (var crash : List.of("kill -KILL $(cat /run/fci/guard.pid)", "systemctl kill -s KILL fci")) {
            create(PROCESS, request);
            machines.owner("n1", "g");
            run("pkill -STOP -u fci java; touch /run/request");
            await("the guard has noticed the request", "test -d /run/fci/delegated/other.service");
            var guard = run("cat /run/fci/guard.pid").strip();
            machines.on("n1", crash);
            await("the service is stopped", "systemctl is-active other | grep -x 'inactive\\|failed'");
            await("there is a new guard", "grep -vx " + guard + " /run/fci/guard.pid");
            machines.awaitNodes();
            deleteLeavesNothing();
        }
    }

    private void await(String what, String command) {
        eventuallySucceeds(what, LIMIT, () -> machines.on("n1", command));
    }

    @Test
    void aRequestToAUserManagerBlocksTheFailoverEvenAfterARestartOfTheResource() {
        create(PROCESS, "systemctl --user start other; exec sleep infinity");
        eventually("the status names it", LIMIT, () -> machines.on("n1", "fci status").out(),
                status -> status.contains("DEGRADED") && status.contains("systemd --user"));
        await("the log knows of the work", "fci explain g | grep 'only fencing or an operator allows a failover'");
        run("printf '#!/bin/sh\\nexec sleep infinity' > /srv/start; fci resource restart g/process");
        var guard = run("cat /run/fci/guard.pid").strip();
        run("kill -KILL " + guard);
        await("there is a new guard", "grep -vx " + guard + " /run/fci/guard.pid");
        await("the group is blocked", "fci explain g | grep 'is blocked.*may still run on n1'");
        machines.awaitNodes();
        run("fci online g");
    }

    private void fails(String options, String script, String reason) {
        create(options, script);
        awaitEvent(reason);
        stopAsAdvised();
    }

    /// FCI leaves the service alone and waits for it.
    private void stopAsAdvised() {
        var advice = awaitEvent("stop it with: ").replaceFirst(".*stop it with: (systemctl stop \\S*service).*", "$1");
        assertThat(lines(SERVICES)).hasSize(1);
        run("fci offline g --no-wait && " + advice);
        deleteLeavesNothing();
    }

    @Test
    void aResourceWithAStopCommandMayUseSystemdAndWaitsForWhatThatCommandLeaves() {
        run("printf '#!/bin/sh\\nsystemd-run --scope setsid -f sleep 7400' > /srv/stop; chmod +x /srv/stop");
        create(ONE_SHOT + " --stop-command /srv/stop", "systemctl start other");
        machines.owner("n1", "g");
        run("fci offline g --no-wait");
        stopAsAdvised();
    }

    @Test
    void aTimerDegradesTheCluster() {
        create(PROCESS, "systemd-run --on-active=1h --unit later sleep 7700; exec sleep infinity");
        await("the status names it", "fci status | grep 'through a systemd timer'");
        run("systemctl stop later.timer");
    }

    @Test
    void servicesOfTheHostAreLeftAlone() {
        run("systemctl start other");
        create(PROCESS, "systemctl restart other; touch /run/restarted; exec timeout 1h sleep 7500");
        eventually("it has restarted the unit", LIMIT, () -> lines("ls /run/restarted"), found -> !found.isEmpty());
        run("systemd-run -p Type=exec --unit same-command sleep 7500 && fci delete g --force");
        assertThat(lines("systemctl is-active other same-command; systemctl stop other same-command"))
                .containsExactly("active", "active");
    }

    @Test
    void aSocketThatAUnitPullsInStopsWithIt() {
        run("""
                cd /etc/systemd/system
                printf '[Unit]\\nRequires=web.socket\\n[Service]\\nExecStart=/bin/sleep 7600\\n' > web.service
                printf '[Socket]\\nListenStream=127.0.0.1:7600\\n' > web.socket
                systemctl daemon-reload
                """);
        create("--unit web.service", "");
        awaitServices(1, 0);
        deleteLeavesNothing();
        assertThat(lines("systemctl is-active web.socket")).containsExactly("inactive");
    }

    @Test
    void processesThatAStoppedUnitLeftBehindBlockItsStart() {
        run("""
                set -e
                printf '[Service]\\nExecStart=/bin/sh -c "setsid -f sleep 7800; exec sleep infinity"\\n' > /tmp/unit
                printf 'KillMode=process\\n' | cat /tmp/unit - > /etc/systemd/system/jobs.service
                systemctl daemon-reload; systemctl start jobs
                """);
        var leftover = eventually("the job runs", LIMIT, () -> lines(SERVICES), pids -> pids.size() == 1);
        run("systemctl stop jobs");
        create("--unit jobs.service", "");
        eventually("the status names the remedy", LIMIT, () -> run("fci status g"),
                text -> text.contains("runs jobs.service outside of the group") && text.contains("systemctl kill"));
        assertThat(lines(SERVICES)).isEqualTo(leftover);
        run("systemctl kill jobs");
        awaitServices(1, 0);
        deleteLeavesNothing();
    }

    @Test
    void aUnitWhoseConfigurationTestFailsNamesThatCommand() {
        run("printf '[Service]\\nExecStartPre=/bin/sh -c \"exit 3\"\\nExecStart=/bin/sleep 7900\\n'"
                + " > /etc/systemd/system/tested.service; systemctl daemon-reload");
        create("--unit tested.service", "");
        eventuallyContains("the history has the true status", LIMIT, () -> run("fci history g"),
                "ExecStartPre=/bin/sh exited with status 3");
    }
}
