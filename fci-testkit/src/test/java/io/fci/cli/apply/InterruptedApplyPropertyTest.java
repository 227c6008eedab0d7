package io.fci.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.fci.cli.file.GroupFiles;
import io.fci.cli.output.ExitCode;
import io.fci.cli.output.Output.Format;
import io.fci.cli.output.Terminal;
import io.fci.client.FciClient;
import io.fci.testkit.InstanceContext;
import io.fci.testkit.TestCluster;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import net.jqwik.api.lifecycle.AfterProperty;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.BeforeProperty;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;
import org.junit.jupiter.api.Assertions;

/// Deploys one generated directory over another twice: in one run, and in a run that is killed and repeated.
@Tag("thorough")
class InterruptedApplyPropertyTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int SERVICES = 4;
    /// A service takes this long to start and to stop, so that a repeated run meets changes in progress.
    private static final Duration SERVICE_LATENCY = Duration.ofMillis(100);

    private final Map<String, String> runningIn = new ConcurrentHashMap<>();
    private final List<String> overlaps = new CopyOnWriteArrayList<>();
    private final StringWriter output = new StringWriter();
    private TestCluster cluster;
    private Path directory;
    private int deployments;

    /// The file of one group. A new `name` replaces the group.
    ///
    /// @param program the exclusive program that it runs, which another group may have run before
    record Service(boolean present, char name, int program, String version, boolean hasAddress) {}

    record Result(ExitCode code, List<String> groups) {}

    private static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    static final class Seeded implements AroundPropertyHook {
        @Override
        public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property) {
            long seed = Long.getLong("fci.seed", new Random().nextLong());
            System.out.println("Replay with -Dtest=InterruptedApplyPropertyTest -Dfci.seed=" + seed);
            context.attributes().setSeed(Long.toString(seed));
            return property.execute();
        }
    }

    @BeforeProperty
    void start() throws IOException {
        cluster = TestCluster.builder().timeout(TIMEOUT).start();
        directory = Files.createTempDirectory("fci-apply");
    }

    @AfterProperty
    void stop() throws IOException {
        cluster.close();
        try (var tree = Files.walk(directory)) {
            for (var file : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    @Provide
    Arbitrary<List<Service>> healthy() {
        return services(Arbitraries.of("one", "two"));
    }

    @Provide
    Arbitrary<List<Service>> anyVersion() {
        return services(Arbitraries.of("one", "two", "three", "bad"));
    }

    private static Arbitrary<List<Service>> services(Arbitrary<String> versions) {
        return Combinators.combine(Arbitraries.integers().between(0, 4).map(each -> each > 0), Arbitraries.of('a', 'b'),
                Arbitraries.integers().between(0, SERVICES - 1), versions, Arbitraries.of(true, false))
                .as(Service::new).list().uniqueElements(Service::program).ofSize(SERVICES)
                .filter(services -> services.stream().anyMatch(Service::present));
    }

    @AddLifecycleHook(Seeded.class)
    @Property(tries = 15, shrinking = ShrinkingMode.OFF)
    void anInterruptedRunEndsAsAWholeOne(@ForAll("healthy") List<Service> before,
            @ForAll("anyVersion") List<Service> after, @ForAll @IntRange(min = 1, max = 10) int writes)
            throws IOException {
        var whole = deploy(before, after, Optional.empty());
        assertThat(deploy(before, after, Optional.of(writes))).as("%s", output).isEqualTo(whole);
        assertThat(overlaps).as("%s", output).isEmpty();
        output.getBuffer().setLength(0);
    }

    @Example
    void aGroupTakesOverAProgramFromAFailingRestartOfAnEarlierRun() throws IOException {
        var absent = new Service(false, 'a', 3, "one", false);
        var before = List.of(new Service(true, 'a', 0, "one", false), absent, absent, absent);
        var after = List.of(new Service(true, 'a', 1, "bad", false), new Service(true, 'a', 0, "one", false), absent,
                absent);
        assertThat(deploy(before, after, Optional.of(1))).as("%s", output)
                .isEqualTo(new Result(ExitCode.OPERATION_FAILED, List.of("groups/-0a bad", "groups/-1a one")));
    }

    @Example
    void aGroupTakesOverAProgramFromAFailingRestartThatAlsoStartsAnAddress() throws IOException {
        var absent = new Service(false, 'a', 3, "one", false);
        var before = List.of(new Service(true, 'a', 0, "one", false), absent, absent, absent);
        var after = List.of(new Service(true, 'a', 1, "bad", true), new Service(true, 'a', 0, "one", false), absent,
                absent);
        assertThat(deploy(before, after, Optional.empty())).as("%s", output)
                .isEqualTo(new Result(ExitCode.OPERATION_FAILED, List.of("groups/-0a bad", "groups/-1a one")));
    }

    private Result deploy(List<Service> before, List<Service> after, Optional<Integer> killedAfterWrites)
            throws IOException {
        var site = "s" + ++deployments;
        for (int i = 0; i < SERVICES; i++) {
            for (var name : List.of(site + "-" + i + "a", site + "-" + i + "b")) {
                cluster.register(name, context -> serve(name, context));
            }
        }
        assertThat(apply(cluster.client(), site, write(site, "before", before))).as("%s", output)
                .isEqualTo(ExitCode.OK);
        var files = write(site, "after", after);
        if (killedAfterWrites.isPresent()) {
            try (var doomed = cluster.clientBuilder().intercept(killAfter(killedAfterWrites.get())).build()) {
                apply(doomed, site, files);
            } catch (Killed e) {
                output.write("killed\n");
            }
        }
        var code = apply(cluster.client(), site, files);
        var groups = new ArrayList<String>();
        for (var group : cluster.client().groups().list("site=" + site)) {
            // After a failure, starts that were already under way may or may not have ended.
            groups.add(group.getName().replace(site, "") + " " + group.getSpec().getResources(0).getProcess()
                    .getEnvironmentOrThrow("VERSION")
                    + (code == ExitCode.OK ? " " + group.getStatus().getState() + " " + group.getLabelsCount() : ""));
        }
        return new Result(code, groups);
    }

    private AutoCloseable serve(String group, InstanceContext context) {
        var service = context.environment().get("SERVICE");
        Optional.ofNullable(runningIn.put(service, group)).ifPresent(other -> overlaps.add(other + " and " + group));
        LockSupport.parkNanos(SERVICE_LATENCY.toNanos());
        if (context.environment().get("VERSION").equals("bad")) {
            runningIn.remove(service, group);
            throw new IllegalStateException("a bad version");
        }
        return () -> {
            LockSupport.parkNanos(SERVICE_LATENCY.toNanos());
            runningIn.remove(service, group);
        };
    }

    private Path write(String site, String name, List<Service> services) throws IOException {
        var files = Files.createDirectories(directory.resolve(site).resolve(name));
        for (int i = 0; i < SERVICES; i++) {
            var service = services.get(i);
            var id = site + "-" + i;
            if (service.present()) {
                Files.writeString(files.resolve(i + ".yaml"), """
                        name: %s%s
                        labels: {site: %s}
                        spec:
                          resources:
                            - id: app
                              policy: {on_failure: ON_FAILURE_IGNORE}
                              process: {command: [/bin/%3$s-%4$d], environment: {SERVICE: %3$s-%4$d, VERSION: %5$s}}
                        """.formatted(id, service.name(), site, service.program(), service.version())
                        + (service.hasAddress()
                                ? "    - {id: ip, ip_address: {address: '2001:db8::" + deployments + ":" + i + "/64'}}"
                                : ""));
            }
        }
        return files;
    }

    private ExitCode apply(FciClient client, String site, Path files) {
        var terminal = new Terminal(new PrintWriter(output), new PrintWriter(output), false);
        return new GroupApplier(client, GroupFiles.read(List.of(files), Assertions::fail), Optional.of("site=" + site),
                AcceptedLosses.NONE, new PlanPrinter(terminal, Format.TABLE, false))
                .apply(new GroupApplier.Settings(true, false, true, TIMEOUT, Duration.ZERO));
    }

    /// Ends the caller at its first call after so many writes.
    private static ClientInterceptor killAfter(int writes) {
        var left = new AtomicInteger(writes);
        return new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options,
                    Channel next) {
                if (left.get() <= 0) {
                    throw new Killed();
                }
                return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    public void sendMessage(Q request) {
                        var dryRun = ((Message) request).getDescriptorForType().findFieldByName("validate_only");
                        if (dryRun != null && !(Boolean) ((Message) request).getField(dryRun)) {
                            left.decrementAndGet();
                        }
                        super.sendMessage(request);
                    }
                };
            }
        };
    }
}
