package io.fci.copy.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fci.copy.driver.LocalConnection;
import io.fci.copy.driver.ServerRefusal;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sends commands to Redis over its Unix socket. It keeps one connection, which outlasts a changed password and needs
/// no free slot. Thread-safe.
///
/// A round trip takes seconds on a server that loads its data or runs slow commands, however many commands it carries.
final class RedisClient {
    static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SLOW_ANSWER = Duration.ofMillis(500);
    /// A request may slip in between two slow commands, so one quick answer proves nothing.
    private static final Duration SLOW_PERIOD = Duration.ofSeconds(10);
    private static final Duration MAX_BUSY_WAIT = Duration.ofSeconds(30);
    /// The variable of `redis-cli`.
    private static final Optional<String> PASSWORD = Optional.ofNullable(System.getenv("REDISCLI_AUTH"));

    private final Path socket;
    private final Runnable onRequest;
    private final LongSupplier monotonicNanos;
    private @Nullable LocalConnection kept;
    private volatile boolean needsPassword;
    private volatile OptionalLong slowAtNanos = OptionalLong.empty();
    private volatile Optional<RedisBusyCheck> patience = Optional.empty();

    /// An error reply.
    static final class Refused extends ServerRefusal {
        private static final long serialVersionUID = 1L;
        final String code;

        Refused(String line) {
            super("Redis: " + line
                    + (line.startsWith("-NOAUTH") ? " Set REDISCLI_AUTH in the server's environment." : ""));
            this.code = line.substring(1).split(" ", 2)[0];
        }

        /// A script has run for longer than `busy-reply-threshold`.
        boolean isBusy() {
            return code.equals("BUSY");
        }
    }

    /// The answer to one command.
    ///
    /// @param text the last value; empty after a refusal
    record Reply(String text, Optional<Refused> refusal) {
        String require() throws Refused {
            if (refusal.isPresent()) {
                throw refusal.get();
            }
            return text;
        }
    }

    /// The fields of `INFO`, and settings as from [#settings].
    record Readings(Map<String, String> info, Map<String, String> settings) {}

    /// @param onRequest is run before each wait for the server
    RedisClient(Path socket, Runnable onRequest, LongSupplier monotonicNanos) {
        this.socket = socket;
        this.onRequest = onRequest;
        this.monotonicNanos = monotonicNanos;
    }

    /// With a check, a request outlasts its timeout while the server is busy, for up to [#MAX_BUSY_WAIT] per reply.
    void waitWhileBusy(Optional<RedisBusyCheck> check) {
        patience = check;
    }

    /// Whether the server has lately kept a request waiting.
    boolean answersSlowly() {
        return slowAtNanos.stream().anyMatch(at -> monotonicNanos.getAsLong() - at < SLOW_PERIOD.toNanos());
    }

    /// Empty if the server has none.
    Optional<String> password() {
        return PASSWORD.filter(_ -> needsPassword);
    }

    Map<String, String> info() throws IOException {
        return fieldsOf(call("INFO"));
    }

    static Map<String, String> fieldsOf(String info) {
        var fields = new HashMap<String, String>();
        info.lines().map(line -> line.split(":", 2)).filter(parts -> parts.length == 2)
                .forEach(parts -> fields.put(parts[0], parts[1]));
        return fields;
    }

    /// Empty if this server has no such setting.
    String setting(String name) throws IOException {
        return call("CONFIG", "GET", name);
    }

    /// As [#setting], in one round trip.
    Map<String, String> settings(List<String> names) throws IOException {
        return byName(names, require(attempt(configGets(names).toList())));
    }

    /// As [#info] and [#settings], in one round trip.
    Readings infoAndSettings(List<String> names) throws IOException {
        var values = require(attempt(Stream.concat(Stream.of(List.of("INFO")), configGets(names)).toList()));
        return new Readings(fieldsOf(values.getFirst()), byName(names, values.subList(1, values.size())));
    }

    private static Stream<List<String>> configGets(List<String> names) {
        return names.stream().map(name -> List.of("CONFIG", "GET", name));
    }

    private static Map<String, String> byName(List<String> names, List<String> values) {
        return IntStream.range(0, names.size()).boxed().collect(Collectors.toMap(names::get, values::get));
    }

    String call(String... command) throws IOException {
        return pipeline(List.of(List.of(command)));
    }

    /// Sends all commands in one write, so that Redis runs them even if one fails or the caller is interrupted.
    ///
    /// @return the last value of the last reply
    String pipeline(List<List<String>> commands) throws IOException {
        return require(attempt(commands)).getLast();
    }

    private static List<String> require(List<Reply> replies) throws Refused {
        var values = new ArrayList<String>();
        for (var reply : replies) {
            values.add(reply.require());
        }
        return values;
    }

    /// As [#pipeline], for a caller that can do without some of the commands.
    synchronized List<Reply> attempt(List<List<String>> commands) throws IOException {
        boolean proven = kept != null;
        var connection = kept == null ? connect(TIMEOUT) : kept;
        kept = null;
        try {
            var replies = exchange(connection, commands);
            kept = proven || replies.stream().allMatch(reply -> reply.refusal().isEmpty()) ? connection : null;
            return replies;
        } finally {
            if (kept == null) {
                connection.close();
            }
        }
    }

    /// As [#pipeline], for commands that block the server.
    void slowPipeline(Duration timeout, List<List<String>> commands) throws IOException {
        try (var connection = connect(timeout)) {
            require(exchange(connection, commands));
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
            require(exchange(connection, List.of(List.of("AUTH", password))));
            needsPassword = true;
        } catch (Refused refusal) {
            try {
                require(exchange(connection, List.of(List.of("INFO", "server"))));
            } catch (IOException e) {
                refusal.addSuppressed(e);
                throw refusal;
            }
        }
    }

    private List<Reply> exchange(LocalConnection connection, List<List<String>> commands) throws IOException {
        long began = monotonicNanos.getAsLong();
        var replies = exchangeOnce(connection, commands);
        // Without a pause, because only a request that is waiting when a script ends gets in before the next one.
        while (replies.stream().allMatch(reply -> reply.refusal().filter(Refused::isBusy).isPresent())
                && keepsWaiting(began)) {
            replies = exchangeOnce(connection, commands);
        }
        return replies;
    }

    /// The server is known to be busy.
    private boolean keepsWaiting(long began) {
        long now = monotonicNanos.getAsLong();
        slowAtNanos = OptionalLong.of(now);
        return patience.isPresent() && now - began < MAX_BUSY_WAIT.toNanos();
    }

    /// Reads every reply, so that the connection stays usable after a refusal.
    private List<Reply> exchangeOnce(LocalConnection connection, List<List<String>> commands) throws IOException {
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
        var replies = new ArrayList<Reply>();
        long sentAt = monotonicNanos.getAsLong();
        try {
            replies.add(reply(connection));
        } finally {
            // Only the first reply counts, because a later command may wait on purpose.
            long now = monotonicNanos.getAsLong();
            if (now - sentAt >= SLOW_ANSWER.toNanos()) {
                slowAtNanos = OptionalLong.of(now);
            }
        }
        try {
            while (replies.size() < commands.size()) {
                replies.add(reply(connection));
            }
        } catch (EOFException | SocketException e) {
            // A server with too many clients may also close the connection after the request has been sent.
            replies.getFirst().require();
            throw e;
        }
        return replies;
    }

    private void awaitBusyServer(LocalConnection connection, RedisBusyCheck check) throws IOException {
        long began = monotonicNanos.getAsLong();
        while (true) {
            long ticks = check.cpuTicks();
            try {
                connection.awaitInput();
                return;
            } catch (LocalConnection.NoResponse e) {
                if (!check.hasWorkedSince(ticks) || !keepsWaiting(began)) {
                    throw e;
                }
            }
        }
    }

    private Reply reply(LocalConnection connection) throws IOException {
        if (patience.orElse(null) instanceof RedisBusyCheck check) {
            awaitBusyServer(connection, check);
        }
        try {
            return new Reply(read(connection), Optional.empty());
        } catch (Refused e) {
            return new Reply("", Optional.of(e));
        }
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
