package io.fci.sim;

import io.fci.core.state.MembershipState;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongPredicate;

/// `[--seed N | --minutes M] [--membership | --requirements | --replication | --asynchronous] [--nodes N]
/// [--break RULE]... | --break all | --list-rules`: runs seeds until one fails or the time is over;
/// with `--break all` once for each rule, and none may stay unseen.
public final class Sim {
    private static final Map<String, LongPredicate> FILTERS = Map.of("--membership", World::changesMembers,
            "--requirements", World::hasRequirements, "--replication", World::hasReplication,
            "--asynchronous", World::isAsynchronous);

    private Sim() {}

    public static void main(String[] args) {
        var broken = EnumSet.noneOf(Rule.class);
        long seed = ThreadLocalRandom.current().nextLong(1, 1_000_000_000);
        boolean one = false;
        boolean every = false;
        double minutes = 0;
        var nodes = OptionalInt.empty();
        LongPredicate selected = _ -> true;
        for (int i = 0; i < args.length; i++) {
            if (args[i].equals("--list-rules")) {
                for (var rule : Rule.values()) {
                    System.out.println(rule.word());
                }
                return;
            }
            if (FILTERS.containsKey(args[i])) {
                selected = FILTERS.get(args[i]);
                continue;
            }
            if (i + 1 == args.length) {
                usage("'" + args[i] + "' is not understood or lacks its value");
            }
            var value = args[++i];
            switch (args[i - 1]) {
                case "--seed" -> {
                    seed = Long.parseLong(value);
                    one = true;
                }
                case "--minutes" -> minutes = Double.parseDouble(value);
                case "--nodes" -> {
                    nodes = OptionalInt.of(value.matches("[0-9]{1,3}") ? Integer.parseInt(value) : 0);
                    if (nodes.getAsInt() < 1 || nodes.getAsInt() > MembershipState.MAX_MEMBERS) {
                        usage("--nodes needs a number from 1 to " + MembershipState.MAX_MEMBERS);
                    }
                }
                case "--break" -> {
                    if (value.equals("all")) {
                        every = true;
                        break;
                    }
                    Rule.ofWord(value)
                            .ifPresentOrElse(broken::add,
                                    () -> usage("there is no rule '" + value + "'; see --list-rules"));
                }
                default -> usage("'" + args[i - 1] + "' is not understood");
            }
        }
        // Nearly all are seen within seconds. The rarest take dozens of seeds, which are minutes on a busy machine.
        double most = minutes > 0 ? minutes : every ? 5 : 1;
        long nanos = (long) (most * 60e9);
        var options = new RunOptions(broken, nodes);
        System.exit(
                every ? breakEach(seed, nanos) : one ? replay(seed, options) : search(seed, nanos, options, selected));
    }

    private static int replay(long seed, RunOptions options) {
        var run = Run.of(seed, options);
        if (run.violation().isEmpty()) {
            run.notes().forEach(System.out::println);
        }
        System.out.println(run.told());
        return run.violation().isPresent() ? 1 : 0;
    }

    private static int search(long first, long nanos, RunOptions options, LongPredicate selected) {
        var runs = Runs.of(first, nanos, options, selected, Runtime.getRuntime().availableProcessors());
        runs.failed().ifPresent(run -> System.out.println("seed " + run.seed() + ": " + run.told()));
        System.out.println(runs);
        return runs.failed().isPresent() ? 1 : 0;
    }

    /// One rule after the other, each for at most the time given. A rule that can be broken unseen is the failure.
    private static int breakEach(long first, long nanos) {
        int unseen = 0;
        for (var rule : Rule.values()) {
            var runs = Runs.of(first, nanos, RunOptions.breaking(Set.of(rule)), _ -> true,
                    Runtime.getRuntime().availableProcessors());
            unseen += runs.failed().isPresent() ? 0 : 1;
            System.out.printf(Locale.ROOT, "%-42s %5d seeds %6.1f s  %s%n", rule.word(), runs.seeds(), runs.seconds(),
                    runs.failed().map(run -> "seed " + run.seed() + ": " + shortened(run.violation().orElseThrow()))
                            .orElse("NOT SEEN"));
        }
        return unseen == 0 ? 0 : 1;
    }

    private static String shortened(String text) {
        return text.length() <= 110 ? text : text.substring(0, 110) + "...";
    }

    private static void usage(String why) {
        System.err.println("sim: " + why
                + "\nusage: sim [--seed N | --minutes M] [--membership | --requirements | --replication"
                + " | --asynchronous] [--nodes N] [--break RULE]... | --break all | --list-rules");
        System.exit(2);
    }
}
