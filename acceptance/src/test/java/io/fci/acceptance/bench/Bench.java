package io.fci.acceptance.bench;

import java.util.List;
import java.util.Optional;

/// The entry of `dev bench`: Markdown on standard output, progress on standard error.
final class Bench {
    private Bench() {}

    public static void main(String[] arguments) {
        Runnable bench;
        try {
            var options = new Options(List.of(arguments).subList(1, arguments.length));
            bench = switch (arguments[0]) {
                case "api" -> new ApiBench(options);
                case "channels" -> new ChannelsBench(options);
                case "http" -> new HttpBench(options);
                case "keepalived" -> new KeepalivedBench(options);
                case "peers" -> options.value("--case").equals(Optional.of("postgres"))
                        ? new PostgresBench(options)
                        : new PeersBench(options);
                case "scale" -> new ScaleBench(options);
                case "soak" -> new SoakBench(options);
                case "stalls" -> new StallsBench(options);
                default -> throw new IllegalArgumentException("no benchmark '" + arguments[0] + "'");
            };
            options.refuseUnknown();
        } catch (IllegalArgumentException e) {
            System.err.println("bench: " + e.getMessage());
            System.exit(2);
            return;
        }
        var machine = Machine.describe();
        bench.run();
        System.out.println("\n" + machine);
    }
}
