package io.fci.cli.command;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/// The options of `fci init` that `fci recover --from` takes on an empty machine.
final class RestoreOptions {
    @Option(names = "--name", paramLabel = "NODE", description = "On an empty machine: name of this node. Default: the host name, up to its first dot.")
    private String name;

    @Option(names = "--address", paramLabel = "IP|HOST", description = "On an empty machine: address at which the other nodes reach it.")
    private String address;

    @Option(names = "--second-address", paramLabel = "IP|HOST", description = "On an empty machine: its address on a second network between the nodes.")
    private String secondAddress;

    @Option(names = "--zone", paramLabel = "ZONE", description = "On an empty machine: the cluster's DNS zone, which the backup does not record.")
    private String zone;

    @Option(names = "--profile", paramLabel = "PROFILE", description = "On an empty machine: the lease profile. Default: vm.")
    private String profile;

    @Option(names = "--dns-port", paramLabel = "PORT", description = "On an empty machine: port of the name"
            + " server, or off. Default: 53.")
    private String dnsPort;

    @Option(names = "--http-port", paramLabel = "PORT|off", description = "On an empty machine: port of the dashboard, metrics and health checks. Default: 7403.")
    private String httpPort;

    @Option(names = "--self-fence", paramLabel = "ACTION", description = "On an empty machine: kill or reboot. Default: kill.")
    private String selfFence;

    @Option(names = "--data", paramLabel = "DIR", description = "On an empty machine: data directory. Default: /var/lib/fci.")
    private Path data;

    @Option(names = "--run", paramLabel = "DIR", description = "On an empty machine: directory for runtime files. Default: /run/fci.")
    private Path run;

    @Option(names = "--insecure", description = "On an empty machine: use no TLS and no keys.")
    private boolean insecure;

    LocalDaemon addTo(LocalDaemon daemon) {
        return daemon.option("--name", name).option("--address", address).option("--second-address", secondAddress)
                .option("--zone", zone).option("--profile", profile).option("--dns-port", dnsPort)
                .option("--http-port", httpPort)
                .option("--self-fence", selfFence).option("--data", data).option("--run", run)
                .flag("--insecure", insecure);
    }
}
