package io.fci.copy.program;

import io.fci.copy.driver.DurableFile;
import io.fci.copy.driver.LocalConnection;
import io.fci.copy.driver.ServerRefusal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// Tells a Redis server that runs a long command or script from one that hangs. Both block every client. But a kill
/// loses the unsaved writes, and the standbys would be killed next, because they get the same command.
final class RedisBusyCheck {
    private static final long MAX_BUSY_MILLIS = 300_000;
    /// Of 10 ms, during one request that times out.
    private static final long MIN_TICKS = 2;
    /// Of `utime` and `stime` in `stat`, after the name.
    private static final int FIRST_TIME_FIELD = 11;

    private final LongSupplier millis;
    private Optional<Path> mainThread = Optional.empty();
    private OptionalLong busySince = OptionalLong.empty();

    interface Request<T, E extends Exception> {
        T send() throws IOException, E;
    }

    RedisBusyCheck(LongSupplier millis) {
        this.millis = millis;
    }

    void watch(String pid) {
        mainThread = Optional.of(Path.of("/proc", pid, "task", pid, "stat"));
    }

    /// @throws ServerRefusal also while the server is too busy to answer
    <T, E extends Exception> T run(Request<T, E> request) throws IOException, E {
        long before = cpuTicks();
        long since = busySince.orElse(millis.getAsLong());
        busySince = OptionalLong.empty();
        try {
            return request.send();
        } catch (RedisClient.Refused e) {
            throw e.isBusy() ? busy(since, e) : e;
        } catch (LocalConnection.NoResponse e) {
            throw hasWorkedSince(before) ? busy(since, new ServerRefusal("Redis is busy with a long command")) : e;
        }
    }

    private IOException busy(long since, ServerRefusal refusal) {
        busySince = OptionalLong.of(since);
        return millis.getAsLong() - since > MAX_BUSY_MILLIS
                ? new IOException("Redis has been busy with one command or script for five minutes", refusal)
                : refusal;
    }

    boolean hasWorkedSince(long cpuTicks) throws IOException {
        return cpuTicks >= 0 && cpuTicks() - cpuTicks >= MIN_TICKS;
    }

    /// Negative if unknown.
    long cpuTicks() throws IOException {
        var stat = mainThread.isPresent() ? DurableFile.read(mainThread.get()) : "";
        return Stream.of(stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1)).skip(FIRST_TIME_FIELD)
                .limit(2).mapToLong(Long::parseLong).reduce(Long::sum).orElse(-1);
    }
}
