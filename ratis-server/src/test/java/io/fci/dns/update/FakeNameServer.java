package io.fci.dns.update;

import io.fci.config.NodeConfig.DnsUpdate;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/// A primary name server in memory, over UDP on the loopback: takes updates as RFC 2136 says, signed with one key.
final class FakeNameServer implements AutoCloseable {
    static final String KEY = "c2VjcmV0LW9mLW5vYm9keS1hbmQtb2Ytbm8tbWFjaGluZQ==";
    private static final String KEY_NAME = "fci.test.";

    private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    private final List<Name> zones;
    private final Set<Record> records = new HashSet<>();
    private final Thread loop;
    private boolean signs = true;
    private boolean late;
    private Optional<Name> builtIn = Optional.empty();
    private Predicate<Name> mayChange = _ -> true;
    private OptionalInt always = OptionalInt.empty();
    private int asked;
    private int updates;

    FakeNameServer(String... zones) throws IOException {
        this.zones = Stream.of(zones).map(FakeNameServer::name).toList();
        loop = Thread.ofVirtual().start(this::run);
    }

    DnsUpdate settings(Path keyFile) {
        return new DnsUpdate(socket.getLocalAddress(), socket.getLocalPort(), zones.getFirst().toString(true),
                "fci.test", keyFile, "hmac-sha256");
    }

    /// From now on it says nothing else; empty: what it knows.
    synchronized void answer(OptionalInt rcode) {
        always = rcode;
    }

    /// As somebody does who answers in its place.
    synchronized void sign(boolean does) {
        signs = does;
    }

    /// From now on its clock is wrong.
    synchronized void late() {
        late = true;
    }

    /// A resolver's own empty zone for private addresses.
    synchronized void builtIn(String zone) {
        builtIn = Optional.of(name(zone));
    }

    /// From now on the key may change nothing else.
    synchronized void mayChange(String... names) {
        mayChange = Stream.of(names).map(FakeNameServer::name).collect(Collectors.toSet())::contains;
    }

    synchronized void put(String owner, int type, String data) throws IOException {
        records.add(Record.fromString(name(owner), type, DClass.IN, 5, data, Name.root));
    }

    synchronized void clear() {
        records.clear();
    }

    synchronized void clear(String owner, int type) {
        records.removeIf(at(name(owner), type));
    }

    /// How many messages it had.
    synchronized int asked() {
        return asked;
    }

    /// How many changed something.
    synchronized int updates() {
        return updates;
    }

    /// What stands there, as text, sorted.
    synchronized List<String> at(String owner, int type) {
        return records.stream().filter(at(name(owner), type)).map(Record::rdataToString).sorted().toList();
    }

    private void run() {
        var buffer = new byte[4_096];
        while (!socket.isClosed()) {
            try {
                var packet = new DatagramPacket(buffer, buffer.length);
                socket.receive(packet);
                var answer = answer(Arrays.copyOf(buffer, packet.getLength()));
                socket.send(new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
            } catch (SocketException e) {
                return;
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private synchronized byte[] answer(byte[] bytes) throws IOException {
        asked++;
        var query = new Message(bytes);
        var key = new TSIG(TSIG.HMAC_SHA256, KEY_NAME, KEY);
        var reply = new Message(query.getHeader().getID());
        reply.getHeader().setFlag(Flags.QR);
        reply.getHeader().setOpcode(query.getHeader().getOpcode());
        reply.addRecord(query.getQuestion(), Section.QUESTION);
        if (key.verify(query, bytes, null) != Rcode.NOERROR) {
            reply.getHeader().setRcode(Rcode.NOTAUTH);
            return reply.toWire();
        }
        if (late) {
            reply.getHeader().setRcode(Rcode.NOTAUTH);
            reply.setTSIG(key, Rcode.BADTIME, query.getTSIG());
            return reply.toWire(Message.MAXLENGTH);
        }
        reply.getHeader().setRcode(always.orElseGet(() -> query.getHeader().getOpcode() == Opcode.UPDATE
                ? update(query)
                : look(query.getQuestion(), reply)));
        if (signs) {
            reply.setTSIG(key, Rcode.NOERROR, query.getTSIG());
        }
        return reply.toWire(Message.MAXLENGTH);
    }

    private int look(Record question, Message reply) {
        var name = question.getName();
        var zone = Stream.concat(zones.stream(), builtIn.stream()).filter(name::subdomain)
                .max(Comparator.comparing(Name::labels));
        if (zone.isEmpty()) {
            return Rcode.REFUSED;
        }
        reply.getHeader().setFlag(Flags.AA);
        records.stream().filter(at(name, question.getType()).or(at(name, Type.CNAME)))
                .forEach(record -> reply.addRecord(record, Section.ANSWER));
        if (reply.getSection(Section.ANSWER).isEmpty()) {
            reply.addRecord(new SOARecord(zone.get(), DClass.IN, 5, zone.get(),
                    zone.equals(builtIn) ? Name.root : zone.get(), 1, 1, 1, 1, 1),
                    Section.AUTHORITY);
        }
        return records.stream().anyMatch(record -> record.getName().subdomain(name)) ? Rcode.NOERROR : Rcode.NXDOMAIN;
    }

    private int update(Message update) {
        var zone = update.getQuestion().getName();
        if (!zones.contains(zone)) {
            return Rcode.NOTAUTH;
        }
        if (Stream.of(Section.PREREQ, Section.UPDATE).flatMap(section -> update.getSection(section).stream())
                .anyMatch(record -> !record.getName().subdomain(zone))) {
            return Rcode.NOTZONE;
        }
        if (update.getSection(Section.UPDATE).stream().anyMatch(record -> !mayChange.test(record.getName()))) {
            return Rcode.REFUSED;
        }
        int objection = objection(update.getSection(Section.PREREQ));
        if (objection == Rcode.NOERROR) {
            update.getSection(Section.UPDATE).forEach(this::change);
            // What takes away single records asks for rights: nobody has those.
            updates += update.getSection(Section.UPDATE).stream().allMatch(each -> each.getDClass() == DClass.NONE)
                    ? 0
                    : 1;
        }
        return objection;
    }

    /// RFC 2136, 3.2.5.
    private int objection(List<Record> conditions) {
        Map<Name, Map<Integer, Set<Record>>> sets = new HashMap<>();
        for (var each : conditions) {
            boolean any = each.getType() == Type.ANY;
            boolean found = records.stream().anyMatch(any
                    ? record -> record.getName().equals(each.getName())
                    : at(each.getName(), each.getType()));
            if (each.getDClass() == DClass.ANY && !found) {
                return any ? Rcode.NXDOMAIN : Rcode.NXRRSET;
            }
            if (each.getDClass() == DClass.NONE && found) {
                return any ? Rcode.YXDOMAIN : Rcode.YXRRSET;
            }
            if (each.getDClass() == DClass.IN) {
                sets.computeIfAbsent(each.getName(), _ -> new HashMap<>())
                        .computeIfAbsent(each.getType(), _ -> new HashSet<>()).add(each);
            }
        }
        var differs = new ArrayList<Name>();
        sets.forEach((name, types) -> types.forEach((type, expected) -> {
            if (!Set.copyOf(records.stream().filter(at(name, type)).toList()).equals(expected)) {
                differs.add(name);
            }
        }));
        return differs.isEmpty() ? Rcode.NOERROR : Rcode.NXRRSET;
    }

    /// RFC 2136, 3.4.2.
    private void change(Record each) {
        switch (each.getDClass()) {
            case DClass.ANY -> records.removeIf(each.getType() == Type.ANY
                    ? record -> record.getName().equals(each.getName())
                    : at(each.getName(), each.getType()));
            case DClass.NONE -> records.removeIf(at(each.getName(), each.getType())
                    .and(record -> record.rdataToString().equals(each.rdataToString())));
            default -> {
                var alias = records.stream().filter(record -> record.getName().equals(each.getName()))
                        .map(record -> record.getType() == Type.CNAME).findAny();
                if (alias.equals(Optional.empty()) || alias.get() == (each.getType() == Type.CNAME)) {
                    records.remove(each);
                    records.add(each);
                }
            }
        }
    }

    private static Predicate<Record> at(Name name, int type) {
        return record -> record.getName().equals(name) && record.getType() == type;
    }

    private static Name name(String text) {
        try {
            return Name.fromString(text, Name.root);
        } catch (TextParseException e) {
            throw new IllegalArgumentException(text, e);
        }
    }

    @Override
    public void close() throws InterruptedException {
        socket.close();
        loop.join();
    }
}
