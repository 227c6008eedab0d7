package io.fci.transport.tls;

import io.fci.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;

/// An authority and certificates made with openssl, as PEM files in a directory.
public final class TestCertificates {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'")
            .withZone(ZoneOffset.UTC);

    private final Path directory;
    private final String authority;

    public TestCertificates(Path directory, String authority) throws IOException, InterruptedException {
        this.directory = directory;
        this.authority = authority;
        Files.writeString(file(authority, "index"), "");
        Files.writeString(file(authority, "conf"), """
                [ca]
                default_ca = authority
                [authority]
                database = %1$s.index
                new_certs_dir = %2$s
                certificate = %1$s.pem
                private_key = %1$s.key
                rand_serial = yes
                unique_subject = no
                default_md = sha256
                policy = names
                [names]
                commonName = supplied
                """.formatted(directory.resolve(authority), directory));
        openssl("req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "100",
                "-subj", "/CN=" + authority, "-addext", "keyUsage=critical,keyCertSign", "-keyout",
                file(authority, "key").toString(), "-out", file(authority, "pem").toString());
    }

    /// Signed by the authority, for 127.0.0.1.
    public NodeConfig.Tls issue(String name) throws IOException, InterruptedException {
        return issue(name, name, "127.0.0.1", Duration.ofDays(90));
    }

    /// @param file the names of the files begin like this
    /// @param ends from now on; negative: it has ended
    public NodeConfig.Tls issue(String file, String name, String address, Duration ends)
            throws IOException, InterruptedException {
        openssl("req", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=" + name,
                "-keyout", file(file, "key").toString(), "-out", file(file, "csr").toString());
        Files.writeString(file(file, "ext"), "subjectAltName = IP:" + address + "\n");
        var end = Instant.now().plus(ends);
        openssl("ca", "-batch", "-notext", "-config", file(authority, "conf").toString(), "-extfile",
                file(file, "ext").toString(), "-startdate", TIME.format(end.minus(Duration.ofDays(100))), "-enddate",
                TIME.format(end), "-in", file(file, "csr").toString(), "-out", file(file, "pem").toString());
        return new NodeConfig.Tls(file(authority, "pem"), file(file, "pem"), file(file, "key"));
    }

    private Path file(String name, String kind) {
        return directory.resolve(name + "." + kind);
    }

    static void openssl(String... arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of("openssl"));
        command.addAll(List.of(arguments));
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var said = new String(process.getInputStream().readAllBytes());
        if (process.waitFor() != 0) {
            throw new IOException(command + ": " + said);
        }
    }
}
