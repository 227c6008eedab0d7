package io.fci.dns.server;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.Arrays;
import java.util.Optional;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

/// Asks a node's name server for the SOA record of its zone over UDP, as a resolver would.
public final class ZoneQuery {
    private static final int ATTEMPTS = 3;
    private static final int TIMEOUT_MILLIS = 1_000;

    private ZoneQuery() {}

    /// @return a clause that says what went wrong; empty: the server answered without an error
    public static Optional<String> error(InetSocketAddress server, String zone) {
        try (var socket = new DatagramSocket()) {
            var query = Message.newQuery(Record.newRecord(Name.fromString(zone, Name.root), Type.SOA, DClass.IN))
                    .toWire();
            socket.connect(server);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            for (int attempt = 1;; attempt++) {
                socket.send(new DatagramPacket(query, query.length));
                var answer = new DatagramPacket(new byte[DnsAnswers.PLAIN_UDP_BYTES], DnsAnswers.PLAIN_UDP_BYTES);
                try {
                    socket.receive(answer);
                } catch (SocketTimeoutException e) {
                    if (attempt < ATTEMPTS) {
                        continue;
                    }
                    return Optional.of("does not answer");
                }
                int code = new Message(Arrays.copyOf(answer.getData(), answer.getLength())).getRcode();
                return code == Rcode.NOERROR ? Optional.empty() : Optional.of("answers " + Rcode.string(code));
            }
        } catch (IOException e) {
            return Optional.of("cannot be queried: " + e);
        }
    }
}
