package io.fci.resource.health;

import io.fci.core.state.HealthCheck;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.function.UnaryOperator;

/// Asks what listens on this node. Blocks for no longer than the check allows; an interrupt ends it soon.
public final class HealthProbes {
    private static final InetAddress SELF = InetAddress.ofLiteral("127.0.0.1");
    private static final int DISCARD_PORT = 9;

    private HealthProbes() {}

    /// @param addresses of the group, in the order of its resources
    /// @param discreet takes out of what a process says what not everybody may read
    public static HealthAnswer ask(HealthCheck check, List<String> addresses, UnaryOperator<String> discreet)
            throws InterruptedException {
        return switch (check.way()) {
            case HealthCheck.Tcp(var port) -> tcp(at(port, addresses), check.timeoutMillis());
            case HealthCheck.Http http -> HttpProbe.ask(http, at(http.port(), addresses), check.timeoutMillis(),
                    discreet);
            case HealthCheck.Exec _,HealthCheck.Itself _ ->
                throw new IllegalArgumentException(check.way().words() + " is no question to a port");
            case HealthCheck.Grpc grpc -> GrpcProbe.ask(grpc, at(grpc.port(), addresses), check.timeoutMillis(),
                    discreet);
        };
    }

    private static HealthAnswer tcp(InetSocketAddress at, long timeoutMillis) throws InterruptedException {
        var asked = words(at);
        try (var socket = new Socket()) {
            socket.connect(at, Math.toIntExact(timeoutMillis));
            return new HealthAnswer(true, asked + " accepts connections");
        } catch (SocketTimeoutException e) {
            return HealthAnswer.no(asked, silent(timeoutMillis));
        } catch (IOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return HealthAnswer.no(asked, why(e));
        }
    }

    /// An address of the group may be for other nodes only, or be left out at the moment; asked there, somebody else would answer.
    private static InetSocketAddress at(HealthCheck.Port port, List<String> addresses) {
        var address = port.address().map(InetAddress::ofLiteral).orElseGet(() -> addresses.stream()
                .map(InetAddress::ofLiteral).filter(HealthProbes::isHere).findFirst().orElse(SELF));
        return new InetSocketAddress(address, port.number());
    }

    /// The kernel chooses a destination as its own source only if it is local. Connecting a UDP socket sends nothing.
    /// A bind would prove nothing: with `ip_nonlocal_bind` it succeeds for any address.
    private static boolean isHere(InetAddress address) {
        try (var socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(address, DISCARD_PORT));
            return address.isLoopbackAddress() || socket.getLocalAddress().equals(address);
        } catch (IOException e) {
            return false;
        }
    }

    static String words(InetSocketAddress at) {
        return "port " + at.getPort() + " of " + at.getAddress().getHostAddress();
    }

    static String silent(long millis) {
        return "no answer within " + (millis % 1_000 == 0 ? millis / 1_000 + " s" : millis + " ms");
    }

    static String why(Throwable e) {
        if (e instanceof ConnectException && e.getMessage() == null) {
            return "Connection refused"; // The HTTP client drops the message.
        }
        return e.getMessage() == null ? e.getClass().getSimpleName() : HealthAnswer.line(e.getMessage());
    }
}
