package io.fci.acceptance.bench;

import io.fci.client.resolver.FciChannels;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// What three kinds of gRPC channel see of the same moves and crashes.
final class ChannelsBench implements Runnable {
    private static final String DEFAULT = "default channel";
    private static final String FCI = "`fci:///`";

    /// A node that has just started still takes CPU time from its neighbours.
    private static final Duration AFTER_A_START = Duration.ofSeconds(2);

    private final Results results = Results.withP90();
    private final int moves;
    private final int crashes;
    private final String profile;

    ChannelsBench(Options options) {
        moves = options.number("--moves", 20);
        crashes = options.number("--crashes", 10);
        profile = options.oneOf("--profile", "lan", "vm", "fast", "relaxed");
    }

    @Override
    public void run() {
        Testbed.withFci(3, profile, this::measure);
        System.out.println(results.table(List.of(new Results.Ratio(FCI, DEFAULT))));
        System.out.printf(
                """
                        Profile %s. Each channel makes one call after another, %d ms apart, with a deadline of %d s and without TLS.
                        Gap: from the last successful call through the old owner to the first through the new one.
                        The instance is a relay to a running gRPC server, so that it starts within milliseconds.
                        """,
                profile, ChannelCaller.PAUSE.toMillis(), ChannelCaller.DEADLINE.toSeconds());
    }

    private void measure(Testbed testbed) {
        var plaintext = InsecureChannelCredentials.create();
        try (var cluster = new FciCluster(testbed);
                var server = new RelayedServer(testbed.plan().host(101));
                var channelsClient = cluster.connect(testbed.nodes());
                var _ = FciChannels.register(channelsClient);
                var timer = Executors.newSingleThreadScheduledExecutor()) {
            cluster.client.groups().create(Workload.instance(testbed.plan(), 0, server.relayCommand()).toGroup());
            var instance = new FciContestant(cluster);
            instance.settle();
            try (var plain = new ChannelCaller(DEFAULT,
                    Grpc.newChannelBuilderForAddress(Service.ADDRESS, Service.PORT, plaintext).build());
                    var tuned = new ChannelCaller("tuned channel", tunedChannel(timer));
                    var following = new ChannelCaller(FCI,
                            Grpc.newChannelBuilder("fci:///" + Service.GROUP + ":" + Service.PORT, plaintext)
                                    .build())) {
                var callers = List.of(plain, tuned, following);
                Machine.pass(AFTER_A_START);
                for (int i = 0; i < moves; i++) {
                    sample("move", cluster, server, callers, instance::moveFrom);
                }
                for (int i = 1; i <= crashes; i++) {
                    var crashed = sample("crash", cluster, server, callers, testbed::crash);
                    if (i < crashes) {
                        testbed.boot(crashed);
                        instance.settle();
                        Machine.pass(AFTER_A_START);
                    }
                }
            }
        }
    }

    /// The recipe for plain channels in the manual.
    private static ManagedChannel tunedChannel(ScheduledExecutorService timer) {
        var channel = NettyChannelBuilder.forAddress(Service.ADDRESS, Service.PORT, InsecureChannelCredentials.create())
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, 100)
                .keepAliveTime(10, TimeUnit.SECONDS).keepAliveTimeout(2, TimeUnit.SECONDS)
                .build();
        timer.scheduleWithFixedDelay(channel::resetConnectBackoff, 50, 50, TimeUnit.MILLISECONDS);
        return channel;
    }

    /// Returns the old owner, which the action is given.
    private String sample(String what, FciCluster cluster, RelayedServer server, List<ChannelCaller> callers,
            Consumer<String> action) {
        var owner = cluster.owner(Service.GROUP);
        var before = callers.stream().map(caller -> caller.awaitAnswerFrom(cluster.testbed.plan().address(owner)))
                .toList();
        // The moment is random, so that it is not in step with a heartbeat.
        Machine.pass(Duration.ofMillis(ThreadLocalRandom.current().nextInt(300, 600)));
        long began = System.nanoTime();
        action.accept(owner);
        long listening = server.awaitStartAfter(began);
        for (int i = 0; i < callers.size(); i++) {
            var caller = callers.get(i);
            var takeover = caller.awaitAnswerAfter(before.get(i));
            results.add(what + ": gap, ms", caller.name, (takeover.success() - takeover.previousSuccess()) / 1e6);
            results.add(what + ": from accepting connections to the first call, ms", caller.name,
                    (takeover.success() - listening) / 1e6);
            results.add(what + ": failed calls", caller.name, takeover.failures());
        }
        return owner;
    }
}
