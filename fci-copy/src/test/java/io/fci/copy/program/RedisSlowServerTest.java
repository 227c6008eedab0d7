package io.fci.copy.program;

import static io.fci.core.state.CopyReport.Phase.STANDBY;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.copy.driver.BackgroundJob;
import io.fci.copy.testing.Await;
import io.fci.core.replication.CopyGoal;
import io.fci.core.replication.CopyStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// While local clients keep a server blocked, each round trip of the driver waits for their commands.
class RedisSlowServerTest extends RedisFixture {
    private static final String BLOCKED = "debug";

    private final List<BackgroundJob<String>> clients = new ArrayList<>();

    @BeforeEach
    void logEveryCommand() throws Exception {
        group.set(n1, "enable-debug-command yes", "slowlog-log-slower-than 0", "slowlog-max-len 100000");
    }

    @AfterEach
    void endClients() throws InterruptedException {
        for (var client : clients) {
            client.cancel();
        }
    }

    /// With two clients, one always has a command waiting. They do not reconnect.
    private void block(String seconds) throws Exception {
        for (int i = 0; i < 2; i++) {
            clients.add(new BackgroundJob<>(() -> group.call(n1, "-r", "-1", "DEBUG", "SLEEP", seconds), () -> {}));
        }
        Await.until("both clients run",
                () -> group.call(n1, "CLIENT", "LIST").lines().filter(line -> line.contains("cmd=debug")).count() == 2);
    }

    /// The names of the commands that the server has run, oldest first.
    private List<String> commands() throws IOException, InterruptedException {
        return group.call(n1, "SLOWLOG", "GET", "-1").lines().map(line -> line.toLowerCase(Locale.ROOT))
                .filter(List.of(BLOCKED, "info", "config", "publish", "pause", "replicaof")::contains).toList()
                .reversed();
    }

    /// The driver's commands, divided wherever a client has blocked the server.
    private static List<String> roundTrips(List<String> commands) {
        return Stream.of(String.join(" ", commands).split(BLOCKED, -1)).map(String::strip)
                .filter(each -> !each.isEmpty()).toList();
    }

    @Test
    void aStatusTakesOneRoundTrip() throws Exception {
        group.start(n1, "key");
        block("0.02");
        group.call(n1, "SLOWLOG", "RESET");
        n1.settle();
        assertThat(roundTrips(commands())).isNotEmpty().allMatch(each -> each.matches("info.* config"));
    }

    @Test
    void aDemotionTakesTwoRoundTripsWithNoStatusBetweenThem() throws Exception {
        group.start(n1, "key");
        block("0.02");
        group.call(n1, "SLOWLOG", "RESET");
        n1.seal();
        var commands = commands();
        assertThat(roundTrips(commands.subList(commands.indexOf("publish"), commands.indexOf("replicaof") + 1)))
                .isIn(List.of("publish pause info", "replicaof"), List.of("publish pause info replicaof"));
    }

    @Test
    void theClientsOfASlowPrimaryAreDisconnectedAndItsStandbyGetsEveryWrite() throws Exception {
        group.start(n1, "first");
        group.attach(n2.start());
        block("0.6");
        group.put(n1, "last");
        var end = n1.seal().details().end().orElseThrow();
        Await.until("the clients have exited", () -> clients.stream().allMatch(BackgroundJob::isDone));
        assertThat(end.isReachedBy(n2.seal().offer().orElseThrow())).isTrue();
        assertThat(group.keys(n2)).containsExactly("first", "last");
        assertThat(group.info(n1, "sync_partial_ok")).as("reconnections of the standby").isEqualTo("0");
    }

    /// The server is silent for longer than the timeouts of a status and of the demotion, and then replies `BUSY`.
    @Test
    void aDemotionOutlastsALongScript() throws Exception {
        group.set(n1, "lua-time-limit 17000");
        group.start(n1, "key");
        clients.add(new BackgroundJob<>(() -> group.call(n1, "EVAL", "while true do end", "0"), () -> {}));
        n1.await("is busy", status -> status.details().note().contains("long command"));
        n1.order(new CopyGoal.Seal());
        group.call(n1, "SCRIPT", "KILL");

        assertThat(n1.await("is demoted", status -> status.phase() == STANDBY).details().end()).isPresent();
        assertThat(n1.log()).doesNotContain("SIGTERM");
    }

    /// A kill would lose the unsaved writes.
    @Test
    void aPrimaryThatIsTooBusyForItsDemotionIsAskedToSave() throws Throwable {
        group.set(n1, "lua-time-limit 3600000");
        group.start(n1, "key");
        clients.add(new BackgroundJob<>(() -> group.call(n1, "EVAL", "while true do end", "0"), () -> {}));
        try {
            n1.await("is busy", status -> status.details().note().contains("long command"));
            n1.order(new CopyGoal.Seal());
            Await.withLimit(Await.LIMIT.plus(Duration.ofSeconds(30)),
                    () -> Await.until("the server has got SIGTERM", () -> n1.log().contains("Received SIGTERM")));
        } finally {
            n1.crash();
        }
    }

    @Test
    void aSlowPrimaryThatMayNotDisconnectItsClientsAsksForTimeAndIsDemoted() throws Exception {
        group.start(n1, "key");
        group.call(n1, "ACL", "SETUSER", "default", "-client|kill");
        block("0.6");
        n1.order(new CopyGoal.Seal());
        n1.await("is being demoted", status -> status.primary().isEmpty());
        n1.await("asks for more time", CopyStatus::saving);
        assertThat(n1.await("is demoted", status -> status.phase() == STANDBY).saving()).isFalse();
    }
}
