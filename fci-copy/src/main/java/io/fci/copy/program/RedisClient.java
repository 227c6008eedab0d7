package io.fci.copy.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fci.copy.driver.LocalConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Sends commands to Redis over its Unix socket. Thread-safe, because each call has its own connection.
final class RedisClient {
    static final Duration TIMEOUT = Duration.ofSeconds(5);
    /// The variable of `redis-cli`.
    static final Optional<String> PASSWORD = Optional.ofNullable(System.getenv("REDISCLI_AUTH"));

    private final Path socket;

    RedisClient(Path socket) {
        this.socket = socket;
    }

    Map<String, String> info() throws IOException {
        var fields = new HashMap<String, String>();
        call("INFO").lines().map(line -> line.split(":", 2)).filter(parts -> parts.length == 2)
                .forEach(parts -> fields.put(parts[0], parts[1]));
        return fields;
    }

    String setting(String name) throws IOException {
        return call("CONFIG", "GET", name);
    }

    String call(String... command) throws IOException {
        return pipeline(TIMEOUT, List.of(List.of(command)));
    }

    /// Sends all commands in one write, so that Redis runs them even if one fails or the caller is interrupted.
    ///
    /// @return the last value of the last reply
    String pipeline(Duration timeout, List<List<String>> commands) throws IOException {
        var all = Stream.concat(PASSWORD.map(each -> List.of("AUTH", each)).stream(), commands.stream()).toList();
        var request = new StringBuilder();
        for (var command : all) {
            request.append('*').append(command.size()).append("\r\n");
            command.forEach(word -> request.append('$').append(word.getBytes(UTF_8).length).append("\r\n")
                    .append(word).append("\r\n"));
        }
        try (var connection = new LocalConnection(socket, timeout)) {
            connection.write(request.toString().getBytes(UTF_8));
            var reply = "";
            for (int left = all.size(); left > 0; left--) {
                reply = read(connection);
            }
            return reply;
        }
    }

    private static String read(LocalConnection connection) throws IOException {
        var line = connection.readLine();
        if (line.startsWith("-") || line.isEmpty()) {
            throw new IOException("Redis: " + line
                    + (line.startsWith("-NOAUTH") ? " Set REDISCLI_AUTH in the server's environment." : ""));
        }
        if (line.startsWith("$") && !line.equals("$-1")) {
            var value = new String(connection.read(Integer.parseInt(line.substring(1))), UTF_8);
            connection.readLine();
            return value;
        }
        var last = line.substring(1);
        for (int left = line.startsWith("*") ? Integer.parseInt(last) : 0; left > 0; left--) {
            last = read(connection);
        }
        return last;
    }
}
