package io.fci.core.state;

import java.util.List;
import java.util.Optional;

/// A question to a process, whether it serves. It is asked on the node that runs it, and of that node only.
///
/// @param failures how often in a row it may go unanswered before the process has failed
/// @param graceMillis after the start of the process, during which that does not count
public record HealthCheck(Way way, long intervalMillis, long timeoutMillis, int failures, long graceMillis) {
    public static final int FAILURES = 3;
    public static final long TIMEOUT_MILLIS = 3_000;

    /// Where it is asked, if that is a port.
    public Optional<Port> port() {
        return switch (way) {
            case Tcp tcp -> Optional.of(tcp.port());
            case Http http -> Optional.of(http.port());
            case Grpc grpc -> Optional.of(grpc.port());
            case Exec _,Itself _ -> Optional.empty();
        };
    }

    /// Whether it needs [Feature#GRPC_CHECK_HOST].
    boolean hasGrpcHost() {
        return way instanceof Grpc grpc && grpc.host().isPresent();
    }

    /// How it is asked.
    public sealed interface Way {
        /// What is asked, as sentences begin: "port 8080".
        String words();
    }

    /// Where a process of this node listens.
    ///
    /// @param address of the node itself, like 127.0.0.1; empty: the group's
    public record Port(int number, Optional<String> address) {
        @Override
        public String toString() {
            return "port " + number + address.map(ip -> " of " + ip).orElse("");
        }
    }

    /// Passed by whoever takes a connection.
    public record Tcp(Port port) implements Way {
        @Override
        public String words() {
            return port.toString();
        }
    }

    /// Passed by an answer to GET with one of these statuses.
    ///
    /// @param host that is asked for, if not the address
    /// @param statuses empty: 200 to 399
    public record Http(Port port, boolean tls, String path, Optional<String> host,
            List<Integer> statuses) implements Way {
        public Http {
            statuses = List.copyOf(statuses);
        }

        public boolean expects(int status) {
            return statuses.isEmpty() ? status >= 200 && status < 400 : statuses.contains(status);
        }

        @Override
        public String words() {
            return (tls ? "https " : "http ") + port + " " + pathWithoutQuery();
        }

        /// For messages, which every viewer reads: the query may hold a token.
        public String pathWithoutQuery() {
            int query = path.indexOf('?');
            return query < 0 ? path : path.substring(0, query);
        }
    }

    /// Passed by SERVING of `grpc.health.v1`.
    ///
    /// @param service empty: the server as a whole
    /// @param host authority and TLS server name, if not the address
    public record Grpc(Port port, boolean tls, String service, Optional<String> host) implements Way {
        public Grpc(Port port, boolean tls, String service) {
            this(port, tls, service, Optional.empty());
        }

        @Override
        public String words() {
            return "grpc " + port + (service.isEmpty() ? "" : " " + service);
        }
    }

    /// Passed by a process that says itself that it is ready, and that it lives. It is no check that anybody specifies: it follows from
    /// [Readiness].
    public record Itself() implements Way {
        @Override
        public String words() {
            return "the program";
        }
    }

    /// Passed by a program that exits with 0. It runs as the process does, beside it.
    public record Exec(List<String> command) implements Way {
        public Exec {
            command = List.copyOf(command);
        }

        @Override
        public String words() {
            return command.getFirst();
        }
    }
}
