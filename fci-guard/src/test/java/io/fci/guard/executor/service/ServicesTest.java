package io.fci.guard.executor.service;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fci.guard.executor.GuardExecutor;
import io.fci.guard.executor.ownership.FencingMechanisms;
import io.fci.guard.executor.ownership.LeaseFiles;
import io.fci.guard.executor.ownership.LeaseGrant;
import io.fci.guard.executor.process.Reaper;
import io.fci.guard.host.LoopbackMachine;
import io.fci.guard.log.LogEntry;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.Profile;
import io.fci.guard.protocol.ToDaemon;
import io.fci.guard.testbed.Deadline;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real programs that say how they are doing, under the real executor.
class ServicesTest {
    private static final Claim ORDERS = new Claim(1, "orders", 7);

    /// Says what it is told by the lines of a pipe, as `sd_notify` does.
    private static final String PARROT = """
            import os, socket, sys
            s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
            s.connect(os.environ['NOTIFY_SOCKET'])
            # Also open for writing: a pipe that is closed and opened again loses what arrives in between.
            for line in open(os.open(sys.argv[1], os.O_RDWR)):
                s.send(line.strip().replace('|', '\\n').encode())
            """;

    @TempDir
    Path home;

    private final BlockingQueue<ToDaemon> events = new LinkedBlockingQueue<>();
    private final BlockingQueue<LogEntry> notes = new LinkedBlockingQueue<>();
    private GuardExecutor executor;
    private Path words;

    @BeforeEach
    void open() throws Exception {
        var lease = new LeaseGrant();
        lease.until(1, Long.MAX_VALUE);
        executor = new GuardExecutor(LoopbackMachine.in(home), Profile.LAN, lease, new Reaper(notes::add), home, home,
                new LeaseFiles(home, lease, notes::add), events::add, FencingMechanisms.NONE, notes::add);
        assertThat(ask(new HandsRequest.Open(ORDERS))).isEqualTo(new HandsAnswer.Done());
        words = home.resolve("words");
        assertThat(new ProcessBuilder("mkfifo", words.toString()).start().waitFor()).isZero();
    }

    @AfterEach
    void close() throws Exception {
        assertThat(ask(new HandsRequest.Kill(ORDERS, "web"))).isEqualTo(new HandsAnswer.Done());
        assertThat(ask(new HandsRequest.Close(ORDERS))).isEqualTo(new HandsAnswer.Done());
        executor.flushOutput();
        Deadline.until("its socket is gone", 20_000, () -> {
            try (var left = Files.list(home.resolve("notify"))) {
                return left.findAny().isEmpty();
            }
        });
    }

    private HandsAnswer ask(HandsRequest.Claimed request) throws Exception {
        return later(request).get(scaled(20), TimeUnit.SECONDS);
    }

    private CompletableFuture<HandsAnswer> later(HandsRequest.Claimed request) {
        var answer = new CompletableFuture<HandsAnswer>();
        executor.perform(request, answer::complete);
        return answer;
    }

    private int start(long watchdogMillis, String... command) throws Exception {
        return start(program(watchdogMillis, Map.of(), HandsRequest.Terms.usual(), command));
    }

    private int start(HandsRequest.Spawn program) throws Exception {
        return Math.toIntExact(((HandsAnswer.Spawned) ask(program)).pid());
    }

    private static HandsRequest.Spawn program(long watchdogMillis, Map<String, String> environment,
            HandsRequest.Terms terms, String... command) {
        return new HandsRequest.Spawn(ORDERS, "web", List.of(command), environment, Optional.empty(), Optional.empty(),
                new HandsRequest.Notified(watchdogMillis), terms);
    }

    private int parrot(long watchdogMillis) throws Exception {
        return start(watchdogMillis, "/usr/bin/env", "python3", "-c", PARROT, words.toString());
    }

    private void say(String line) throws Exception {
        Files.writeString(words, line + "\n");
    }

    private HandsAnswer.Said said(int millis) throws Exception {
        return (HandsAnswer.Said) ask(new HandsRequest.Listen(ORDERS, "web", millis));
    }

    private void until(HandsAnswer.Said said) throws Exception {
        Deadline.until(said.toString(), 10_000, () -> said(0).equals(said));
    }

    @Test
    void itIsReadyWhenItSaysSoAndWhatItSaysIsHeard() throws Exception {
        parrot(0);
        say("STATUS=Loading 66%");
        until(new HandsAnswer.Said(false,
                "it has not reported readiness (READY=1); it reports 'Loading 66%'"));
        var ready = later(new HandsRequest.Listen(ORDERS, "web", 60_000));
        say("READY=1|STATUS=Serving");
        assertThat(ready.get(scaled(10), TimeUnit.SECONDS))
                .isEqualTo(new HandsAnswer.Said(true, "it reports 'Serving'"));
        say("RELOADING=1|STATUS=");
        until(new HandsAnswer.Said(true, "it is reloading its configuration"));
        say("READY=1|FDSTORE=1");
        until(new HandsAnswer.Said(true, "it reports that it is ready"));
        say("STOPPING=1");
        until(new HandsAnswer.Said(false, "it reports that it is stopping"));
    }

    @Test
    void oneThatSaysNoMoreThatItLivesIsNotWell() throws Exception {
        parrot(300);
        say("READY=1");
        until(new HandsAnswer.Said(false, "it has sent no keepalive for 300 ms (WATCHDOG=1)"));
        say("EXTEND_TIMEOUT_USEC=3600000000");
        until(new HandsAnswer.Said(true, "it reports that it is ready"));
    }

    @Test
    void anExtensionIsReportedUntilTheStartOrTheStopIsOver() throws Exception {
        parrot(0);
        say("EXTEND_TIMEOUT_USEC=3600000000");
        assertThat(nextExtension()).isBetween(1L, 3_600_000L);
        say("READY=1");
        Deadline.until("the extension is withdrawn", 20_000, () -> nextExtension() == 0);
        say("STOPPING=1|EXTEND_TIMEOUT_USEC=3600000000");
        assertThat(nextExtension()).isPositive();
        assertThat(ask(new HandsRequest.Kill(ORDERS, "web"))).isEqualTo(new HandsAnswer.Done());
        Deadline.until("the extension is withdrawn", 20_000,
                () -> events.contains(new ToDaemon.TimeoutExtended("orders", 7, "web", 0)));
    }

    private long nextExtension() throws InterruptedException {
        return ((ToDaemon.TimeoutExtended) events.poll(scaled(20), TimeUnit.SECONDS)).millis();
    }

    /// Everybody may read it, and only the guard knows what the files of its node say.
    @Test
    void whatItAndItsChecksSayHasNoSecrets() throws Exception {
        var file = Files.writeString(home.resolve("environment"), "DB_PASSWORD=hunter2\nCOLOR=red\n");
        var terms = new HandsRequest.Terms(List.of(file.toString()), Map.of(), OptionalInt.empty(), 0, 0);
        var environment = Map.of("API_KEY", "xyzzy");
        start(program(0, environment, terms, "/usr/bin/env", "python3", "-c", PARROT, words.toString()));
        say("READY=1|STATUS=trying hunter2 and xyzzy");
        until(new HandsAnswer.Said(true, "it reports 'trying *** and ***'"));
        var check = program(0, environment, terms, "/bin/sh", "-c", "echo $DB_PASSWORD $API_KEY $COLOR");
        assertThat(ask(new HandsRequest.Examine(check, 10_000)))
                .isEqualTo(new HandsAnswer.Examined(0, 0, false, "*** *** red\n"));
        assertThat(ask(new HandsRequest.Hide(ORDERS, "web", "no hunter2 for xyzzy")))
                .isEqualTo(new HandsAnswer.Said(true, "no *** for ***"));
        var much = program(0, environment, terms, "/bin/sh", "-c", "printf $DB_PASSWORD; printf %01021d 0");
        assertThat(ask(new HandsRequest.Examine(much, 10_000)))
                .isEqualTo(new HandsAnswer.Examined(0, 0, false, "***" + "0".repeat(1_021)));
    }

    /// A shell has no other way: the program that speaks for it has ended soon after.
    @Test
    void aShellSpeaksThroughSystemdNotify() throws Exception {
        needsSystemdNotify();
        start(0, "/bin/sh", "-c", "systemd-notify --ready --status=Hello; exec sleep 1000");
        assertThat(said(10_000)).isEqualTo(new HandsAnswer.Said(true, "it reports 'Hello'"));
    }

    @Test
    void whoeverElseSpeaksForItIsIgnoredAndHoldsNobodyUp() throws Exception {
        int pid = parrot(0);
        say("STATUS=here");
        Deadline.until("it speaks", 10_000, () -> said(0).words().contains("here"));
        Path socket;
        try (var sockets = Files.list(home.resolve("notify"))) {
            socket = sockets.findFirst().orElseThrow();
        }
        var stranger = new ProcessBuilder("python3", "-c", """
                import socket, sys
                s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
                while True:
                    s.sendto(b'READY=1', sys.argv[1])
                """, socket.toString()).redirectError(ProcessBuilder.Redirect.DISCARD).start();
        try {
            assertThat(notes.poll(scaled(10), TimeUnit.SECONDS)).asString()
                    .contains("Ignoring sd_notify messages from outside the resource", "resource=web");
            assertThat(said(0).well()).isFalse();
            say("READY=1");
            until(new HandsAnswer.Said(true, "it reports 'here'"));
            ProcessHandle.of(pid).orElseThrow().destroyForcibly();
            assertThat(events.poll(scaled(10), TimeUnit.SECONDS))
                    .isEqualTo(new ToDaemon.Exited("orders", 7, "web", pid, 0, 9));
        } finally {
            stranger.destroyForcibly().waitFor();
        }
        assertThat(notes).isEmpty();
    }

    @Test
    void itLivesAsLongAsTheProcessThatItNamesAsItsMainOne() throws Exception {
        needsSystemdNotify();
        int first = start(0, "/bin/sh", "-c",
                "sleep 1000 & systemd-notify --ready MAINPID=$! --status=$!; echo > " + words + "; exit 0");
        Files.readString(words);
        assertThat(said(10_000).well()).isTrue();
        long main = Long.parseLong(said(0).words().replaceAll("[^0-9]", ""));
        Deadline.until("the first one has ended", 10_000, () -> ProcessHandle.of(first).isEmpty());
        assertThat(events.poll()).isEqualTo(new ToDaemon.HandedOver("orders", 7, "web"));
        assertThat(events).isEmpty();
        ProcessHandle.of(main).orElseThrow().destroyForcibly();
        assertThat(events.poll(scaled(10), TimeUnit.SECONDS))
                .isEqualTo(new ToDaemon.Exited("orders", 7, "web", first, -1, 0));
    }

    private static void needsSystemdNotify() {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/systemd-notify")), "needs systemd-notify");
    }
}
