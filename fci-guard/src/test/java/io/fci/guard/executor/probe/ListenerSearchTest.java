package io.fci.guard.executor.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The servers are copies of Python's executable, so that a test can replace one as a package upgrade does.
class ListenerSearchTest {
    private static final String SERVER = """
            import socket, sys
            protocol, host, port = sys.argv[1:]
            unix = protocol == 'unix'
            s = socket.socket(socket.AF_UNIX if unix else socket.AF_INET,
                              socket.SOCK_DGRAM if protocol == 'udp' else socket.SOCK_STREAM)
            if not unix:
                s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
            s.bind(host if unix else (host, int(port)))
            if protocol != 'udp':
                s.listen()
            print(0 if unix else s.getsockname()[1], flush=True)
            sys.stdin.read()
            """;

    @TempDir
    private Path directory;
    private final List<Process> processes = new ArrayList<>();

    private record Server(int pid, String port) {}

    @AfterEach
    void stop() throws InterruptedException {
        for (var process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"tcp", "udp"})
    void aCopyHasTheExecutableAndASocket(String protocol) throws IOException {
        var program = install("server");
        var own = start(program, protocol, "127.0.0.1", "0");
        var known = identify(own);
        assertThat(new ListenerSearch().anyInUse(known)).isTrue();
        assertThat(new ListenerSearch().allHeldBy(List.of(own.pid()), known)).isTrue();
        assertThat(match(start(program, protocol, "127.0.0.1", own.port()), known))
                .contains(program + " on " + protocol + " 127.0.0.1 port " + own.port());
        assertThat(new ListenerSearch().allHeldBy(List.of(own.pid()), known)).as("beside a second socket").isFalse();
        assertThat(match(start(program, protocol, "127.0.0.2", own.port()), known)).as("another address").isEmpty();
        assertThat(match(start(program, protocol, "127.0.0.1", "0"), known)).as("another port").isEmpty();
        assertThat(match(start(install("other"), protocol, "127.0.0.1", own.port()), known)).as("another program")
                .isEmpty();
    }

    @Test
    void anUpgradeHidesNeitherVersion() throws IOException {
        var old = start(install("server"), "tcp", "127.0.0.1", "0");
        var upgraded = start(install("server"), "tcp", "127.0.0.1", old.port());
        assertThat(match(upgraded, identify(old))).isPresent();
        assertThat(match(old, identify(upgraded))).isPresent();

        var versioned = install("server-2");
        assertThat(new ListenerSearch().match(start(versioned, "tcp", "127.0.0.1", old.port()).pid(), identify(old),
                versioned.toString())).isPresent();
    }

    @Test
    void aUnixSocketCountsUntilItsServerExits() throws IOException, InterruptedException {
        var server = start(install("server"), "unix", directory + "/a socket", "0");
        var known = identify(server);
        assertThat(match(server, known)).get().asString().endsWith("/a socket");
        stop();
        assertThat(new ListenerSearch().anyInUse(known)).isFalse();
        assertThat(match(server, known)).isEmpty();
        assertThat(identify(server)).isEmpty();
    }

    private Path install(String name) throws IOException {
        return Files.copy(Path.of("/usr/bin/python3"), directory.resolve(name), StandardCopyOption.REPLACE_EXISTING)
                .toRealPath();
    }

    private Server start(Path program, String protocol, String host, String port) throws IOException {
        var process = new ProcessBuilder(program.toString(), "-c", SERVER, protocol, host, port).start();
        processes.add(process);
        var bound = process.inputReader().readLine();
        assertThat(bound).as("the server's port").isNotNull();
        return new Server(Math.toIntExact(process.pid()), bound);
    }

    private static List<String> identify(Server server) throws IOException {
        return new ListenerSearch().identify(List.of(server.pid()));
    }

    private static Optional<String> match(Server server, List<String> known) throws IOException {
        return new ListenerSearch().match(server.pid(), known, "/srv/start");
    }
}
