package io.fci.guard.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.guard.linux.BootClock;
import io.fci.guard.linux.IpSocket;
import io.fci.guard.linux.NfTables;
import io.fci.guard.linux.RouteNetlink;
import io.fci.guard.linux.SystemCallException;
import io.fci.guard.linux.TcpListener;
import io.fci.guard.log.LogEntry;
import io.fci.guard.testbed.Deadline;
import io.fci.guard.testbed.Shell;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Run by [GateTest] in a network namespace that ends with it: the gate against the real kernel, read back with `nft`.
final class GateInNamespace {
    private static final InetAddress V4 = InetAddress.ofLiteral("10.1.2.3");
    private static final InetAddress V6 = InetAddress.ofLiteral("fd00::5");
    private static final InetSocketAddress PROBE4 = new InetSocketAddress(InetAddress.ofLiteral("10.1.2.11"), 9_999);
    private static final InetSocketAddress PROBE6 = new InetSocketAddress(InetAddress.ofLiteral("fd00::11"), 9_999);
    private static final int RENEWALS = 2_000;
    private static final long LEASE_NANOS = 300_000_000;
    private static final int ELEMENTS_OF_OTHERS = 100_000;

    private GateInNamespace() {}

    public static void main(String[] args) throws Exception {
        Shell.run("ip", "link", "add", "one", "type", "veth", "peer", "name", "two");
        Shell.run("ip", "link", "add", "odd;name", "type", "veth", "peer", "name", "fine");
        var notes = new ArrayList<LogEntry>();
        var links = RouteNetlink.open();
        var tables = new GateTables(NftCommand.find().orElseThrow(), links, List.of(V4),
                GateTimes.upTo(LEASE_NANOS), notes::add);
        assertThat(tables.concerns()).singleElement().asString().contains("'odd;name'");
        assertThat(rules()).contains("device \"one\"", "device \"two\"").as("left behind").contains("10.1.2.3");
        holdsBackWrongAnswersAboutTunnels();
        coversAddresses(tables);
        coversAProbePortUntilItsLastAddressIsGone(tables);
        aProbePortListensOnlyWhileItIsCovered(tables);
        passesPacketsOnlyWhileOpen(tables);
        hooksANewInterface(tables);
        hooksWhatStaysWhileOthersComeAndGo(tables, notes);
        prolongsOnlyWhatIsOpen(tables);
        prolongsWithoutAChange(tables);
        opensClosesAndComesBack(tables, notes);
        leavesOthersInPeace(notes);
        answersNoArpWithoutAnEgressHook();
    }

    /// As on Linux 5.15.
    private static void answersNoArpWithoutAnEgressHook() throws Exception {
        var older = Files.createTempFile("nft", ".sh");
        try (var netlink = NfTables.open()) {
            Files.writeString(older, "#!/bin/sh\nsed 's/hook egress/hook missing/' | exec "
                    + NftCommand.find().orElseThrow().program() + " \"$@\"\n");
            assertThat(older.toFile().setExecutable(true)).isTrue();
            Shell.run("sh", "-ec", "ip link del 'odd;name'; ip link set one up; ip link set two up;"
                    + " ip address add 10.1.2.3/24 dev one");
            var times = GateTimes.upTo(LEASE_NANOS);
            var tables = new GateTables(new NftCommand(older), RouteNetlink.open(), List.of(V4), times, _ -> {});
            assertThat(tables.concerns()).isEmpty();
            assertThat(rules()).contains("hook ingress").doesNotContain("hook egress");
            assertThat(arpProbeIsAnswered()).as("closed").isFalse();

            netlink.apply(GateRules.open(true), 60_000);
            assertThat(arpProbeIsAnswered()).as("open").isTrue();
            assertThat(new GateRenewal(netlink, times).prolongs(300, true)).as("renewed by a packet").isTrue();
            Deadline.until("it closed by itself", 5_000, () -> GateRules.left(netlink, true) < 0);
            assertThat(arpProbeIsAnswered()).as("expired").isFalse();
        } finally {
            Files.delete(older);
        }
    }

    private static boolean arpProbeIsAnswered() throws Exception {
        return Shell.run("python3", "-c", """
                import select, socket
                link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(0x806))
                link.bind(("two", 0x806))
                mac = link.getsockname()[4]
                link.send(b"\\xff" * 6 + mac + bytes.fromhex("0806 0001 0800 0604 0001") + mac + bytes(10)
                          + socket.inet_aton("10.1.2.3"))
                print(bool(select.select([link], [], [], 0.5)[0]))
                """).strip().equals("True");
    }

    /// They are made here, as not every kernel has the module whose answers they are.
    private static void holdsBackWrongAnswersAboutTunnels() throws Exception {
        Shell.run("ip", "link", "set", "lo", "up");
        var here = InetAddress.ofLiteral("127.0.0.1");
        try (var socket = IpSocket.open(here)) {
            assertThatThrownBy(() -> socket.send(portUnreachable(41), here)).isInstanceOfSatisfying(
                    SystemCallException.class, e -> assertThat(e.errno()).isEqualTo(SystemCallException.EPERM));
            // Of any other protocol it is right.
            socket.send(portUnreachable(17), here);
        }
    }

    /// @param protocol of the packet that the answer is about
    private static byte[] portUnreachable(int protocol) {
        return ByteBuffer.allocate(56).put((byte) 0x45).put((byte) 0).putShort((short) 56).putInt(0).put((byte) 64)
                .put((byte) 1).putShort((short) 0).putInt(0x7f000001).putInt(0x7f000001).put((byte) 3).put((byte) 3)
                .putShort((short) 0).putInt(0).put((byte) 0x45).position(37).put((byte) protocol).array();
    }

    private static void coversAddresses(GateTables tables) throws Exception {
        tables.cover(V6);
        assertThat(rules().split("fd00::5", -1)).as("in both tables").hasSize(3);
        tables.cover(V6);
        tables.uncover(V4);
        tables.uncover(V4);
        tables.cover(V4);
        tables.uncoverAll();
        assertThat(rules()).doesNotContain("10.1.2.3", "fd00::5");
    }

    private static void coversAProbePortUntilItsLastAddressIsGone(GateTables tables) throws Exception {
        tables.coverProbe(V4, PROBE4);
        tables.coverProbe(V4, PROBE6);
        tables.coverProbe(V6, PROBE6);
        assertThat(rules()).contains("10.1.2.11 . 9999", "fd00::11 . 9999");
        tables.uncover(V4);
        assertThat(rules()).doesNotContain("10.1.2.11").contains("fd00::11 . 9999");
        tables.uncoverAll();
        assertThat(rules()).doesNotContain("fd00::11");
    }

    private static void aProbePortListensOnlyWhileItIsCovered(GateTables tables) throws Exception {
        var listeners = new ProbeListeners(Optional.of(tables));
        var node = List.of(PROBE4.getAddress());
        var script = Files.createTempFile("gate", ".nft");
        var intact = rules();
        Files.writeString(script, "flush ruleset\n"
                + intact.replace("set probes4 {", "set probes4 {\nflags constant"));
        Shell.run("nft", "-f", script.toString());
        assertThat(listeners.open(V4, 9_999, node).orElseThrow()).contains("the kernel gate cannot cover it");
        assertThat(Shell.run("ss", "-Hlnt")).contains("10.1.2.3:9999").doesNotContain("10.1.2.11");

        Files.writeString(script, "flush ruleset\n" + intact);
        Shell.run("nft", "-f", script.toString());
        Files.delete(script);
        assertThat(listeners.open(V4, 9_999, node)).isEmpty();
        assertThat(Shell.run("ss", "-Hlnt")).contains("10.1.2.11:9999");
        assertThat(rules()).contains("10.1.2.11 . 9999");

        // Another program takes the port during a suspension.
        listeners.closeAll();
        try (var _ = TcpListener.open(PROBE4, () -> {})) {
            assertThat(listeners.open(V4, 9_999, node).orElseThrow()).contains("until you free it");
            assertThat(rules()).doesNotContain("10.1.2.11");
        }
        listeners.closeAll();
    }

    private static void passesPacketsOnlyWhileOpen(GateTables tables) throws Exception {
        var addresses = List.of("10.1.2.3", "10.1.2.11", "fd00::5", "fd00::11");
        for (var address : addresses) {
            Shell.run("ip", "address", "add", address, "dev", "lo");
        }
        tables.cover(V4);
        tables.cover(V6);
        tables.coverProbe(V4, PROBE4);
        tables.coverProbe(V6, PROBE6);
        try (var netlink = NfTables.open()) {
            assertThat(deliveredPackets()).as("closed").containsExactly("other4", "other6");
            netlink.apply(GateRules.open(true), 600_000);
            assertThat(deliveredPackets()).as("open").containsExactly("to4", "from4", "probe4", "other4", "to6",
                    "from6", "probe6", "other6");
            netlink.apply(GateRules.close(true), 0);
            assertThat(deliveredPackets()).as("closed again").containsExactly("other4", "other6");
        }
        tables.uncoverAll();
        for (var address : addresses) {
            Shell.run("ip", "address", "flush", "dev", "lo", "to", address);
        }
    }

    /// Datagrams test each direction alone. A packet to the renewal address must never be delivered.
    private static List<String> deliveredPackets() throws Exception {
        return Shell.run("python3", "-c", """
                import contextlib, select, socket
                def report(name, receiver):
                    if select.select([receiver], [], [], 0.2)[0]:
                        print(name)
                def datagram(name, family, source, target, kind=socket.SOCK_DGRAM, protocol=0):
                    receiver, sender = (socket.socket(family, kind, protocol) for _ in range(2))
                    receiver.bind((target, 0))
                    sender.bind((source, 0))
                    with contextlib.suppress(PermissionError):
                        sender.sendto(b"x", receiver.getsockname())
                    report(name, receiver)
                def connection(name, family, address, port):
                    listener, client = socket.create_server((address, port), family=family), socket.socket(family)
                    client.setblocking(False)
                    client.connect_ex((address, port))
                    report(name, listener)
                for v, family, vip, own in (("4", socket.AF_INET, "10.1.2.3", "10.1.2.11"),
                                            ("6", socket.AF_INET6, "fd00::5", "fd00::11")):
                    datagram("to" + v, family, own, vip)
                    datagram("from" + v, family, vip, own)
                    connection("probe" + v, family, own, 9999)
                    connection("other" + v, family, own, 9998)
                datagram("renewal", socket.AF_INET, "127.0.0.1", "%s", socket.SOCK_RAW, %d)
                """.formatted(GateRenewal.SELF, GateRenewal.PROTOCOL)).lines().toList();
    }

    private static void hooksANewInterface(GateTables tables) throws Exception {
        Shell.run("ip", "link", "add", "late", "type", "veth", "peer", "name", "later");
        tables.cover(V4);
        assertThat(rules()).contains("device \"late\"");
        Shell.run("ip", "link", "del", "late");
        tables.uncover(V4);
    }

    /// As containers do.
    private static void hooksWhatStaysWhileOthersComeAndGo(GateTables tables, List<LogEntry> notes) throws Exception {
        var others = new ProcessBuilder("ip", "-batch", "-").start();
        try (var script = others.outputWriter()) {
            script.write("link add gone type veth peer name too\nlink del gone\n".repeat(100));
        }
        while (others.isAlive()) {
            tables.cover(V4);
            tables.uncover(V4);
        }
        assertThat(others.exitValue()).isZero();
        assertThat(notes).isEmpty();
    }

    private static void prolongsOnlyWhatIsOpen(GateTables tables) throws Exception {
        try (var netlink = NfTables.open()) {
            refused(netlink, 60_000);
            netlink.apply(GateRules.open(true), 60_000);
            assertThat(leases()).isEqualTo(2);
            // These may be over before `nft` has started, so they were counted while they lasted.
            netlink.apply(GateRules.open(true), 60);
            // Nothing of a refused change happened: that table by table one element is left would be a gate half open.
            Deadline.until("the elements expired", 5_000, () -> leases() == 0);
            refused(netlink, 60_000);
            assertThat(leases()).isZero();

            netlink.apply(GateRules.open(true), 60_000);
            netlink.apply(GateRules.open(true), 50_000);
            assertThat(rules()).as("a shorter time too").contains("timeout 50s").doesNotContain("timeout 1m");
            long[] took = new long[RENEWALS];
            for (int i = 0; i < RENEWALS; i++) {
                long start = BootClock.now();
                netlink.apply(GateRules.renew(true), 60_000);
                took[i] = BootClock.now() - start;
            }
            print("a renewal by a change", took);
            netlink.apply(GateRules.close(true), 0);
            assertThat(leases()).isZero();
        }
    }

    private static void prolongsWithoutAChange(GateTables tables) throws Exception {
        try (var netlink = NfTables.open()) {
            var renewal = new GateRenewal(netlink, tables.times());
            assertThat(renewal.prolongs(200, true)).as("a closed gate").isFalse();
            assertThat(GateRules.left(netlink, true)).as("what is left of it").isEqualTo(-1);
            netlink.apply(GateRules.open(true), 60_000);
            assertThat(renewal.prolongs(200, true)).isTrue();
            assertThat(GateRules.left(netlink, true)).as("a shorter time too").isBetween(0L, 200L);
            assertThat(renewal.prolongs(5, true)).as("no time that a kernel could take for one that never ends")
                    .isFalse();
            long[] took = new long[RENEWALS];
            for (int i = 0; i < RENEWALS; i++) {
                long start = BootClock.now();
                renewal.prolongs(250, true);
                took[i] = BootClock.now() - start;
            }
            print("a renewal by a packet", took);
            Deadline.until("it closed by itself", 5_000, () -> GateRules.left(netlink, true) < 0);
            assertThat(renewal.prolongs(200, true)).as("one that has closed").isFalse();
            // The other one is open still: half a gate is none.
            netlink.apply(GateRules.open(false), 60_000);
            assertThat(renewal.prolongs(200, true)).as("one whose frames are held back").isFalse();
            netlink.apply(GateRules.close(true), 0);
        }
    }

    /// Who lists all rules gets them only if nobody changes any meanwhile, and that takes long where there are many.
    private static void leavesOthersInPeace(List<LogEntry> notes) throws Exception {
        var tables = new GateTables(NftCommand.find().orElseThrow(), RouteNetlink.open(), List.of(V4),
                GateTimes.upTo(LEASE_NANOS), notes::add);
        var gate = new KernelGate(tables, notes::add);
        var elements = IntStream.range(0, ELEMENTS_OF_OTHERS)
                .mapToObj(i -> "10.%d.%d.%d".formatted(i >> 16, i >> 8 & 255, i & 255))
                .collect(Collectors.joining(","));
        var script = Files.createTempFile("others", ".nft");
        Files.writeString(script,
                "table ip others { set many { type ipv4_addr; elements = { " + elements + " }; }; }");
        notes.clear();
        var listed = new AtomicLong();
        var lister = Thread.ofPlatform().start(() -> {
            try {
                Shell.run("nft", "-f", script.toString());
                long start = BootClock.now();
                // While the kernel is still resizing the new set, a listing repeats some elements and omits others.
                Deadline.until("the last element is listed", 60_000, () -> rules().contains("10.1.134.159"));
                listed.set(BootClock.now() - start);
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        try (var netlink = NfTables.open()) {
            long least = Long.MAX_VALUE;
            gate.openUntil(BootClock.now() + LEASE_NANOS);
            Deadline.until("open", 5_000, () -> GateRules.left(netlink, true) > 0);
            while (lister.isAlive()) {
                gate.openUntil(BootClock.now() + LEASE_NANOS);
                lister.join(50);
                least = Math.min(least, GateRules.left(netlink, true));
            }
            System.out.printf(
                    "gate: %d elements of others were listed in %d ms; %d ms were left of the gate at least%n",
                    ELEMENTS_OF_OTHERS, listed.get() / 1_000_000, least);
        } finally {
            Files.delete(script);
        }
        assertThat(listed.get()).as("somebody listed all rules while the gate was renewed").isPositive();
        assertThat(notes).isEmpty();
        gate.remove();
    }

    private static void print(String what, long[] took) {
        Arrays.sort(took);
        System.out.printf("gate: %s takes %d us (median of %d; 99 %%: %d us; longest %d us)%n", what,
                took[took.length / 2] / 1_000, took.length, took[took.length * 99 / 100] / 1_000,
                took[took.length - 1] / 1_000);
    }

    private static void refused(NfTables netlink, long millis) {
        assertThatThrownBy(() -> netlink.apply(GateRules.renew(true), millis)).isInstanceOfSatisfying(
                SystemCallException.class, e -> assertThat(e.errno()).isEqualTo(SystemCallException.ENOENT));
    }

    private static void opensClosesAndComesBack(GateTables tables, List<LogEntry> notes) throws Exception {
        var gate = new KernelGate(tables, notes::add);
        tables.cover(V4);
        gate.openUntil(BootClock.now() + 60_000_000_000L);
        Deadline.until("open", 5_000, () -> leases() == 2);
        gate.close();
        Deadline.until("closed", 5_000, () -> leases() == 0);
        gate.openUntil(BootClock.now() - 1);
        gate.openUntil(BootClock.now() + 60_000_000_000L);
        Deadline.until("open again", 5_000, () -> leases() == 2);
        gate.openUntil(BootClock.now() + 300_000_000L);
        Deadline.until("closed by the kernel", 5_000, () -> leases() == 0);

        tables.coverProbe(V4, PROBE4);
        tables.coverProbe(V4, PROBE6);
        Shell.run("nft", "flush", "ruleset");
        gate.openUntil(BootClock.now() + 60_000_000_000L);
        Deadline.until("back", 5_000, () -> leases() == 2);
        assertThat(rules().split("10.1.2.3", -1)).as("with its addresses, in both tables").hasSize(3);
        assertThat(rules()).contains("10.1.2.11 . 9999", "fd00::11 . 9999");
        assertThat(notes).singleElement().asString().contains("Restored the nftables tables");
        gate.remove();
        assertThat(rules()).isBlank();
    }

    private static String rules() throws Exception {
        return Shell.run("nft", "list", "ruleset");
    }

    /// How many elements have not expired.
    private static int leases() throws Exception {
        return rules().split("expires", -1).length - 1;
    }
}
