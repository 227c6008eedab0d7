package io.fci.acceptance.lifecycle;

import static io.fci.acceptance.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.acceptance.Answer;
import io.fci.acceptance.DebianMachines;
import io.fci.acceptance.Instance.Caller;
import io.fci.acceptance.servers.Footprint;
import io.fci.acceptance.servers.Observer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// The machines of one test class, with the client of the group `web` and the split-brain observer. A test fails if two
/// machines had the group's process or address at once, or if the client saw an epoch fall.
final class ServingCluster implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    static final Duration LIMIT = Duration.ofSeconds(120);
    static final String PROFILE = System.getProperty("fci.profile", "relaxed");
    static final Footprint PROCESS = Footprint.process("/bin/busybox httpd");
    static final List<Footprint> FOOTPRINTS = List.of(PROCESS, Footprint.address(WebClient.ADDRESS));

    private final Supplier<DebianMachines> boot;
    /// The machines on which an operator would run `fci`.
    private final SortedSet<String> members = new TreeSet<>();
    private final Set<String> partitioned = new HashSet<>();
    private final Set<String> hanging = new HashSet<>();
    private final List<String> commands = new ArrayList<>();
    private Optional<Parts> parts = Optional.empty();

    private record Parts(DebianMachines machines, Observer observer, WebClient client) {}

    ServingCluster(Supplier<DebianMachines> boot) {
        this.boot = boot;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        var machines = boot.get();
        try {
            machines.share("acceptance/src/test/resources/lab/web");
            var client = new WebClient();
            parts = Optional.of(new Parts(machines, new Observer(machines, FOOTPRINTS), client));
        } finally {
            if (parts.isEmpty()) {
                machines.close();
            }
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        var overlaps = observer().takeOverlaps(FOOTPRINTS);
        if (context.getExecutionException().isPresent() || !overlaps.isEmpty()) {
            printDiagnostics();
        }
        assertThat(overlaps).as("split-brain").isEmpty();
        assertThat(client().answers().stream().map(Caller::epoch).toList()).as("the epochs that the client saw")
                .isSorted();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        parts.ifPresent(present -> {
            try (var _ = present.machines(); var _ = present.client()) {
                present.observer().close();
            }
        });
    }

    DebianMachines machines() {
        return parts.orElseThrow().machines();
    }

    Observer observer() {
        return parts.orElseThrow().observer();
    }

    WebClient client() {
        return parts.orElseThrow().client();
    }

    // ---- commands

    /// Every command that was run on a machine so far.
    List<String> commands() {
        return List.copyOf(commands);
    }

    Answer on(String machine, String command) {
        commands.add(command);
        var ran = machines().on(machine, command);
        if (!command.startsWith("fci status")) {
            System.out.printf("%tT %s# %.100s: exit code %d after %d ms%n", System.currentTimeMillis(), machine,
                    command, ran.code(), ran.took().toMillis());
        }
        return Answer.of(ran);
    }

    /// As root on a member that can be reached.
    Answer fci(String arguments) {
        return on(members.stream().filter(this::isReachable).findFirst().orElseThrow(), "fci " + arguments);
    }

    /// For a command that the cluster refuses until a node that has just returned is eligible again.
    void fciUntilAccepted(String arguments) {
        eventually("fci " + arguments + " succeeds", LIMIT, () -> fci(arguments), answer -> answer.code() == 0);
    }

    void install(String machine) {
        on(machine, "dpkg --force-unsafe-io -i /packages/fci.deb").orFail();
    }

    void init(String machine) {
        install(machine);
        on(machine, "fci init --profile " + PROFILE).orFail();
        addMember(machine);
    }

    /// Installs the package on an empty machine, and adds it under its own name.
    void join(String machine) {
        install(machine);
        join(machine, machine, "");
    }

    /// @param token the arguments of `fci token`
    void join(String machine, String token, String joinOptions) {
        var printed = fci("token " + token).orFail().out().strip();
        on(machine, "fci join " + printed + " " + joinOptions).orFail();
        addMember(machine);
    }

    void addMember(String machine) {
        members.add(machine);
    }

    void dropMembers(String... machines) {
        List.of(machines).forEach(members::remove);
    }

    WebClient.Mark createGroup() {
        fci("create web --ip " + WebClient.ADDRESS + "/24 --process /packages/web").orFail();
        return client().awaitAnswer();
    }

    /// A planned move, which may interrupt the client.
    WebClient.Mark moveTo(String node) {
        fciUntilAccepted("move web " + node);
        return client().awaitAnswer(node + " answers", server -> server.node().equals(node));
    }

    MembershipView await(String what, Predicate<MembershipView> expected) {
        return MembershipView.of(eventually(what, LIMIT, () -> fci("status -o json"),
                answer -> answer.code() == 0 && expected.test(MembershipView.of(answer.json()))).json());
    }

    MembershipView awaitHealthy(Collection<String> voters) {
        return await("all nodes are up, and the voters are " + voters,
                view -> view.allUp() && view.hasSettledOn(voters) && !view.seen().leader().isEmpty());
    }

    /// Waits until the service has given up, and returns why.
    String awaitExit(String machine) {
        eventually("fci.service on " + machine + " has exited and is not restarted", LIMIT,
                () -> machines().on(machine, "systemctl is-failed fci").code(), code -> code == 0);
        return machines().on(machine, "journalctl -b -u fci -o cat -n 50").orFail().out();
    }

    // ---- faults

    boolean isReachable(String machine) {
        return isRunning(machine) && !partitioned.contains(machine);
    }

    boolean isRunning(String machine) {
        return machines().root(machine).isPresent() && !hanging.contains(machine);
    }

    void hang(String machine) {
        machines().hang(machine);
        hanging.add(machine);
    }

    void powerOff(String machine) {
        machines().powerOff(machine);
        hanging.remove(machine);
    }

    void partition(String machine) {
        machines().partition(machine);
        partitioned.add(machine);
    }

    void heal(String machine) {
        machines().heal(machine);
        partitioned.remove(machine);
    }

    void awaitStoppedEverywhere() {
        eventually("no machine runs the group", LIMIT, () -> observer().nodesWith(PROCESS), List::isEmpty);
    }

    private void printDiagnostics() {
        for (var machine : machines().nodes()) {
            if (isRunning(machine)) {
                var shown = machines().on(machine, "fci status; fci history | tail -n 60;"
                        + " journalctl -u fci -o short-precise -n 600");
                System.out.println("==== " + machine + "\n" + shown.err() + shown.out());
            }
        }
    }
}
