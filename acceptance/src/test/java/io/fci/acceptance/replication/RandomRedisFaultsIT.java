package io.fci.acceptance.replication;

import static io.fci.acceptance.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.acceptance.Lab;
import io.fci.acceptance.Plan;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Random crashes and planned actions, with each kind of persistence. `-Dfci.faults` sets their number.
/// Each wait has its own limit, so that of a whole test allows for any number of faults.
@Tag("agents")
@Timeout(value = 6, unit = TimeUnit.HOURS)
class RandomRedisFaultsIT {
    private static final int FAULTS = Integer.getInteger("fci.faults", Boolean.getBoolean("fci.full") ? 20 : 6);
    private static final long SEED = Long.getLong("fci.seed", new Random().nextLong());
    private static final int BATCH = 200;

    private final Random random = new Random(SEED);
    private Lab lab;
    private String persistence;
    private int batches;
    private int version;

    /// The last two stop every copy, so they need persistence.
    private enum Fault {
        MOVE, DRAIN, SHUTDOWN, UPDATE, CRASH, KILLED_SERVER, OFFLINE_BESIDE_A_STALE_COPY, CRASH_OF_ALL
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', value = {"snapshots | --save, \"3600 1\"", "append-only | --appendonly, \"yes\"",
            "none | --save, \"\""})
    void noKeyIsLostThatARunningStandbyOrADiskHas(String name, String arguments) {
        System.out.println("replay: ./scripts/dev acceptance agents -Dit.test=RandomRedisFaultsIT -Dfci.seed=" + SEED
                + " -Dfci.faults=" + FAULTS);
        persistence = arguments;
        try (var own = Lab.up(Plan.PATIENT)) {
            lab = own;
            lab.plan.nodes().forEach(node -> lab.onNode(node, "mkdir", "-p", directory(node).toString()).orFail());
            apply();
            for (int done = 1; done <= FAULTS; done++) {
                var copies = awaitComplete();
                var fault = Fault.values()[random.nextInt(Fault.values().length - (name.equals("none") ? 2 : 0))];
                var standby = copies.standbys().get(random.nextInt(2));
                var node = random.nextInt(3) > 0 ? copies.owner() : standby;
                System.out
                        .println("fault " + done + ": " + fault + " of " + node + "; the primary is " + copies.owner());
                inject(fault, node, standby);
                awaitComplete();
                assertThat(redis(address(), "dbsize")).as(() -> lab.fci("history").out()).isEqualTo(keys());
            }
        }
    }

    private void inject(Fault fault, String node, String standby) {
        if (fault == Fault.OFFLINE_BESIDE_A_STALE_COPY) {
            lab.fci("drain", standby).orFail();
        }
        write();
        switch (fault) {
            case MOVE -> lab.fci("move", "cache", standby).orFail();
            case DRAIN -> {
                lab.fci("drain", node).orFail();
                write();
                lab.fci("resume", node).orFail();
            }
            case SHUTDOWN -> {
                lab.shutDown(node);
                lab.start(node);
            }
            case UPDATE -> apply();
            case CRASH -> {
                awaitKeys(standby.equals(node) ? awaitComplete().owner() : standby);
                lab.kill(node);
                lab.start(node);
            }
            case KILLED_SERVER -> {
                awaitKeys(standby);
                lab.onNode(node, "pkill", "-KILL", "-x", "redis-server").orFail();
                GroupCopies.await(lab, "cache", "it has restarted",
                        _ -> !redis(lab.plan.address(node), "ping").isEmpty());
            }
            case OFFLINE_BESIDE_A_STALE_COPY -> {
                lab.fci("offline", "cache").orFail();
                lab.fci("resume", standby).orFail();
                lab.fci("online", "cache", "--node", standby).orFail();
            }
            case CRASH_OF_ALL -> crashAll(node);
        }
    }

    /// Only one copy is certain to have the last keys on its disk.
    private void crashAll(String saved) {
        awaitKeys(saved);
        var host = lab.plan.address(saved);
        assertThat(redis(host, "save")).isEqualTo("OK");
        if (persistence.contains("appendonly")) {
            var offset = redis(host, "info", "replication").replaceAll("(?s).*master_repl_offset:([0-9]+).*", "$1");
            eventually("its position is recorded", GroupCopies.LIMIT,
                    () -> lab.onNode(saved, "awk", "/^stored/ { print $3 }", directory(saved) + "/fci.position").out()
                            .strip(),
                    stored -> !stored.isEmpty() && Long.parseLong(stored) >= Long.parseLong(offset));
        }
        lab.plan.nodes().forEach(lab::pause);
        lab.plan.nodes().forEach(lab::kill);
        lab.plan.nodes().stream()
                .map(each -> CompletableFuture.runAsync(() -> lab.start(each), Thread::startVirtualThread))
                .toList().forEach(CompletableFuture::join);
    }

    private Path directory(String node) {
        return lab.file("cache").resolve(node);
    }

    private String address() {
        return lab.plan.host(61);
    }

    private String keys() {
        return Integer.toString(batches * BATCH);
    }

    private void apply() {
        PostgresLab.write(lab.file("cache.yaml"), """
                name: cache
                spec:
                  replication: {data_from: n1, allow_data_loss: true}
                  resources:
                    - id: redis
                      replicated:
                        driver: [redis]
                        process:
                          command: [/bin/sh, -c, 'exec /usr/bin/redis-server --dir "$0/$FCI_NODE" "$@"', %s,
                            --requirepass, words, --repl-diskless-sync-delay, "1", --maxclients, "%d", %s]
                          environment: {REDISCLI_AUTH: words}
                    - {id: ip, depends_on: [{any_of: [redis]}], ip_address: {address: %s/24}}
                """.formatted(lab.file("cache"), 100 + ++version, persistence, address()));
        lab.fci("apply", "-f", lab.file("cache.yaml").toString(), "--allow-disruption").orFail();
    }

    /// The state may be older than a fault, but an answer through the address is not.
    private GroupCopies awaitComplete() {
        return GroupCopies.await(lab, "cache", "all copies stream", copies -> copies.isComplete()
                && redis(address(), "info", "replication").split("state=online", -1).length == 3);
    }

    private void write() {
        assertThat(
                redis(address(), "eval", "for i = 1, ARGV[2] do redis.call('set', ARGV[1] .. ':' .. i, i) end return 1",
                        "0", Integer.toString(++batches), Integer.toString(BATCH)))
                .isEqualTo("1");
    }

    private void awaitKeys(String node) {
        eventually(node + " has all keys", GroupCopies.LIMIT, () -> redis(lab.plan.address(node), "dbsize"),
                keys()::equals);
    }

    private String redis(String host, String... command) {
        return lab.onClient(
                Stream.concat(Stream.of("timeout", "5", "redis-cli", "-h", host, "--no-auth-warning", "-a", "words"),
                        Stream.of(command)).toArray(String[]::new))
                .out().strip();
    }
}
