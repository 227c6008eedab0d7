package io.fci.copy.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fci.copy.driver.LocalConnection;
import io.fci.copy.driver.ServerRefusal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sends commands to Redis over its Unix socket. It keeps one connection, which outlasts a changed password and needs
/// no free slot. Thread-safe.
final class RedisClient {
    static final Duration TIMEOUT = Duration.ofSeconds(5);
    /// The variable of `redis-cli`.
    private static final Optional<String> PASSWORD = Optional.ofNullable(System.getenv("REDISCLI_AUTH"));

    private final Path socket;
    private final Runnable onRequest;
    private @Nullable LocalConnection kept;
    private volatile boolean needsPassword;

    /// An error reply.
    static final class Refused extends ServerRefusal {
        private static final long serialVersionUID = 1L;
        final String code;

        Refused(String line) {
            super("Redis: " + line
                    + (line.startsWith("-NOAUTH") ? " Set REDISCLI_AUTH in the server's environment." : ""));
            this.code = line.substring(1).split(" ", 2)[0];
        }
    }

    /// @param onRequest is run before each wait for the server
    RedisClient(Path socket, Runnable onRequest) {
        this.socket = socket;
        this.onRequest = onRequest;
    }

    /// Empty if the server has none.
    Optional<String> password() {
        return PASSWORD.filter(_ -> needsPassword);
    }

    Map<String, String> info() throws IOException {
        var fields = new HashMap<String, String>();
        call("INFO").lines().map(line -> line.split(":", 2)).filter(parts -> parts.length == 2)
                .forEach(parts -> fields.put(parts[0], parts[1]));
        return fields;
    }

    /// Empty if this server has no such setting.
    String setting(String name) throws IOException {
        return call("CONFIG", "GET", name);
    }

    /// As [#setting], in one round trip, which takes seconds on a server that loads its data or runs slow commands.
    Map<String, String> settings(String... names) throws IOException {
        var values = replies(Stream.of(names).map(name -> List.of("CONFIG", "GET", name)).toList());
        return IntStream.range(0, names.length).boxed().collect(Collectors.toMap(i -> names[i], values::get));
    }

    String call(String... command) throws IOException {
        return pipeline(List.of(List.of(command)));
    }

    /// Sends all commands in one write, so that Redis runs them even if one fails or the caller is interrupted.
    ///
    /// @return the last value of the last reply
    String pipeline(List<List<String>> commands) throws IOException {
        return replies(commands).getLast();
    }

    private synchronized List<String> replies(List<List<String>> commands) throws IOException {
        boolean proven = kept != null;
        var connection = kept == null ? connect(TIMEOUT) : kept;
        kept = null;
        try {
            var replies = exchange(connection, commands);
            kept = connection;
            return replies;
        } catch (Refused e) {
            kept = proven ? connection : null;
            throw e;
        } finally {
            if (kept == null) {
                connection.close();
            }
        }
    }

    /// As [#pipeline], for commands that block the server.
    void slowPipeline(Duration timeout, List<List<String>> commands) throws IOException {
        try (var connection = connect(timeout)) {
            exchange(connection, commands);
        }
    }

    private LocalConnection connect(Duration timeout) throws IOException {
        var connection = new LocalConnection(socket, timeout);
        try {
            if (PASSWORD.isPresent()) {
                authenticate(connection, PASSWORD.get());
            }
            return connection;
        } catch (IOException e) {
            connection.close();
            throw e;
        }
    }

    /// A server without a password refuses `AUTH`, but nothing else.
    private void authenticate(LocalConnection connection, String password) throws IOException {
        try {
            exchange(connection, List.of(List.of("AUTH", password)));
            needsPassword = true;
        } catch (Refused refusal) {
            try {
                exchange(connection, List.of(List.of("INFO", "server")));
            } catch (IOException e) {
                refusal.addSuppressed(e);
                throw refusal;
            }
        }
    }

    /// Reads every reply, so that the connection stays usable after a refusal.
    private List<String> exchange(LocalConnection connection, List<List<String>> commands) throws IOException {
        onRequest.run();
        var request = new StringBuilder();
        for (var command : commands) {
            request.append('*').append(command.size()).append("\r\n");
            command.forEach(word -> request.append('$').append(word.getBytes(UTF_8).length).append("\r\n")
                    .append(word).append("\r\n"));
        }
        try {
            connection.write(request.toString().getBytes(UTF_8));
        } catch (IOException e) {
            // A server that has too many clients says so, and closes the connection at once.
            read(connection);
            throw e;
        }
        var replies = new ArrayList<String>();
        var refusals = new ArrayList<Refused>();
        for (int left = commands.size(); left > 0; left--) {
            try {
                replies.add(read(connection));
            } catch (Refused e) {
                refusals.add(e);
            }
        }
        if (!refusals.isEmpty()) {
            throw refusals.getFirst();
        }
        return replies;
    }

    private static String read(LocalConnection connection) throws IOException {
        var line = connection.readLine();
        if (line.isEmpty()) {
            throw new IOException("Redis sent an empty line");
        }
        if (line.startsWith("-")) {
            throw new Refused(line);
        }
        if (line.startsWith("$") && !line.equals("$-1")) {
            var value = new String(connection.read(Integer.parseInt(line.substring(1))), UTF_8);
            connection.readLine();
            return value;
        }
        var last = line.startsWith("*") ? "" : line.substring(1);
        for (int left = line.startsWith("*") ? Integer.parseInt(line.substring(1)) : 0; left > 0; left--) {
            last = read(connection);
        }
        return last;
    }
}
