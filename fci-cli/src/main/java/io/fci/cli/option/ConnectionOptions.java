package io.fci.cli.option;

import io.fci.client.FciClient;
import io.fci.client.Tls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/// How the cluster is reached: options of every command that does, with the environment behind them.
public final class ConnectionOptions {
    @Option(names = {"-e",
            "--endpoint"}, paramLabel = "HOST:PORT", split = ",", description = "Comma-separated nodes to contact, in order of preference. Default: $$FCI_ENDPOINTS, then"
                    + " the nodes in /etc/fci/node.yaml, then 127.0.0.1:7400.")
    private String[] endpoints = System.getenv().getOrDefault("FCI_ENDPOINTS", "").split(",");

    @Option(names = "--tls-ca", paramLabel = "FILE", description = "CA certificates that verify the nodes. The three --tls options default to ca.pem,"
            + " client.pem and client.key in $$FCI_TLS_DIR, or in /etc/fci/client on a node.")
    private Path ca;

    @Option(names = "--tls-cert", paramLabel = "FILE", description = "Client certificate.")
    private Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "Unencrypted private key in PEM format.")
    private Path key;

    @Option(names = "--plaintext", description = "Connect without TLS, even if certificates are installed.")
    private boolean plaintext;

    @Option(names = "--tls-dir", paramLabel = "DIR", hidden = true)
    private Path directory = Path.of(System.getenv().getOrDefault("FCI_TLS_DIR", ""));

    private static final Path CONFIGURATION = Path.of("/etc/fci");

    public FciClient open() {
        return open(Duration.ofSeconds(10));
    }

    /// @param budget of one call with its retries
    public FciClient open(Duration budget) {
        var given = Arrays.stream(endpoints).map(String::strip).filter(e -> !e.isEmpty()).toList();
        var own = given.isEmpty() ? OwnCluster.in(CONFIGURATION) : Optional.<OwnCluster>empty();
        var asked = given.isEmpty() ? own.map(OwnCluster::endpoints).orElse(List.of("127.0.0.1:7400")) : given;
        var builder = NettyChannels.clientBuilder().endpoints(asked.toArray(String[]::new)).budget(budget);
        if (ca != null || certificate != null || key != null) {
            if (plaintext) {
                throw new IllegalArgumentException("give either --plaintext or the --tls options");
            }
            if (ca == null || certificate == null || key == null) {
                throw new IllegalArgumentException("give --tls-ca, --tls-cert and --tls-key together");
            }
            return builder.tls(ca, certificate, key).build();
        }
        if (plaintext) {
            return builder.plaintext().build();
        }
        if (!directory.toString().isEmpty()) {
            return builder.tls(Tls.fromDirectory(directory)).build();
        }
        var installed = given.isEmpty()
                ? own.flatMap(OwnCluster::tls)
                : OwnCluster.installedCertificates(CONFIGURATION);
        return installed.map(Tls::fromDirectory).map(builder::tls).orElseGet(builder::plaintext).build();
    }
}
