package io.fci.guard.protocol;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;

/// [ToGuard] as bytes and back.
public final class GuardCodec {
    private GuardCodec() {}

    public static byte[] encode(ToGuard message) {
        var out = new Packer(Frames.LIMIT);
        switch (message) {
            case ToGuard.Hello m -> out.tag(1).i32(m.version()).i64(m.pid());
            case ToGuard.Heartbeat _ -> out.tag(2);
            case ToGuard.View m -> RosterCodec.write(out.tag(3), m.roster());
            case ToGuard.Ask m -> out.tag(4).text(m.node()).i64(m.incarnation());
            case ToGuard.Emptied _ -> out.tag(7);
            case ToGuard.Keep m -> claim(out.tag(8), m.claim()).text(m.resource()).text(m.memo());
            case ToGuard.GiveUp m -> out.tag(9).tag(m.reason().code()).text(m.why());
            case ToGuard.Unavailable m -> out.tag(10).tag(m.reason().code()).text(m.why());
            case ToGuard.Available _ -> out.tag(11);
            case ToGuard.Unpark m -> out.tag(20).i64(m.incarnation()).i64(m.requestedNanos());
            case ToGuard.HandOver m -> claim(out.tag(12).text(m.node()), m.group());
            case ToGuard.Request m -> request(out.tag(6).i64(m.id()), m.request());
        }
        return out.done();
    }

    public static ToGuard decode(ByteBuffer bytes) throws WireException {
        return Unpacker.whole(bytes, in -> switch (in.tag()) {
            case 1 -> new ToGuard.Hello(in.i32(), in.i64());
            case 2 -> new ToGuard.Heartbeat();
            case 3 -> new ToGuard.View(RosterCodec.read(in));
            case 4 -> new ToGuard.Ask(in.text(), in.i64());
            case 6 -> new ToGuard.Request(in.i64(), request(in));
            case 7 -> new ToGuard.Emptied();
            case 8 -> new ToGuard.Keep(claim(in), in.text(), in.optionalText());
            case 9 -> new ToGuard.GiveUp(LeaseLossReason.ofCode(in.tag()), in.text());
            case 10 -> new ToGuard.Unavailable(LeaseLossReason.ofCode(in.tag()), in.text());
            case 11 -> new ToGuard.Available();
            case 20 -> new ToGuard.Unpark(in.i64(), in.i64());
            case 12 -> new ToGuard.HandOver(in.text(), claim(in));
            default -> throw new WireException("message of an unknown kind");
        });
    }

    private static void request(Packer out, HandsRequest request) {
        switch (request) {
            case HandsRequest.Adopt r ->
                RosterCodec.write(out.tag(1).uuid(r.guard()).i64(r.incarnation()).i64(r.acceptorIncarnation()),
                        r.roster());
            case HandsRequest.TakeOver r -> out.tag(12).i64(r.incarnation()).i32(r.from());
            case HandsRequest.Open r -> r.terms().write(claim(out.tag(2), r.claim()));
            case HandsRequest.OpenAndStart r -> {
                out.tag(13).list(r.starts(), GuardCodec::request).list(r.searches(), GuardCodec::search);
                r.open().terms().write(claim(out, r.claim()));
            }
            case HandsRequest.Spawn r -> {
                spawn(out.tag(3), r);
                // Not part of an Examine, whose format the cleanup records of an earlier release share.
                out.list(r.stopCommand(), Packer::text);
            }
            case HandsRequest.Examine r -> spawn(out.tag(96).i32(r.limitMillis()), r.program());
            case HandsRequest.Listen r -> claim(out.tag(97), r.claim()).text(r.resource()).i32(r.limitMillis());
            case HandsRequest.Hide r -> claim(out.tag(89), r.claim()).text(r.resource()).text(r.text());
            case HandsRequest.Undo r -> claim(out.tag(98), r.claim()).text(r.resource()).i32(r.limitMillis());
            case HandsRequest.Signal r -> claim(out.tag(4), r.claim()).text(r.resource()).i32(r.signo());
            case HandsRequest.Halt r -> claim(out.tag(70), r.claim()).text(r.resource());
            case HandsRequest.Kill r -> claim(out.tag(5), r.claim()).text(r.resource());
            case HandsRequest.AddAddress r -> claim(out.tag(6), r.claim()).text(r.resource())
                    .bytes(r.address().getAddress()).i32(r.prefix()).text(r.interfaceName()).flag(r.probe())
                    .i32(r.announceCount()).i32(r.announceIntervalMillis());
            case HandsRequest.SetRoutes r -> r.routes().write(claim(out.tag(88), r.claim()).text(r.resource()));
            case HandsRequest.OpenProbePort r -> claim(out.tag(87), r.claim()).text(r.resource())
                    .bytes(r.address().getAddress()).i32(r.port())
                    .list(r.nodeAddresses(), (p, own) -> p.bytes(own.getAddress()));
            case HandsRequest.RemoveAddress r ->
                claim(out.tag(7), r.claim()).text(r.resource()).bytes(r.address().getAddress()).flag(r.reset());
            case HandsRequest.CheckAddress r ->
                claim(out.tag(8), r.claim()).text(r.resource()).bytes(r.address().getAddress());
            case HandsRequest.ConfirmAddress r ->
                claim(out.tag(90), r.claim()).text(r.resource()).bytes(r.address().getAddress());
            case HandsRequest.Tickle r -> claim(out.tag(92), r.claim()).text(r.resource())
                    .bytes(r.address().getAddress()).list(r.peers(), (p, peer) -> p.i32(peer.port())
                            .bytes(peer.remote().getAddress()).i32(peer.remotePort()));
            case HandsRequest.OpenTunnel r -> claim(out.tag(93), r.claim()).text(r.resource())
                    .text(r.how().name()).bytes(r.local().getAddress()).bytes(r.address().getAddress())
                    .list(r.router().stream().toList(), (p, router) -> p.bytes(router.getAddress()));
            case HandsRequest.Close r -> claim(out.tag(9), r.claim());
            case HandsRequest.Left r -> claim(out.tag(50), r.claim());
            case HandsRequest.Probe r ->
                out.tag(10).bytes(r.address().getAddress()).i32(r.prefix()).text(r.interfaceName());
            case HandsRequest.Look r ->
                out.tag(94).bytes(r.address().getAddress()).i32(r.prefix()).text(r.interfaceName());
            case HandsRequest.Inspect r -> probe(out.tag(120), r.probe());
            case HandsRequest.Need r -> out.tag(110).text(r.kind()).text(r.name());
            case HandsRequest.Announce r ->
                claim(out.tag(95), r.claim()).text(r.resource()).bytes(r.address().getAddress());
            case HandsRequest.Fence r -> claim(out.tag(11), r.claim()).text(r.resource());
        }
    }

    private static HandsRequest.Start start(Unpacker in) throws WireException {
        return start(in.tag(), in);
    }

    private static HandsRequest.Start start(int tag, Unpacker in) throws WireException {
        return switch (tag) {
            case 3 -> spawn(in).withStopCommand(in.list(Unpacker::text));
            case 6 -> new HandsRequest.AddAddress(claim(in), in.text(), address(in), in.i32(), in.optionalText(),
                    in.flag(), in.i32(), in.i32());
            default -> throw new WireException("start of an unknown kind");
        };
    }

    private static HandsRequest request(Unpacker in) throws WireException {
        int tag = in.tag();
        return switch (tag) {
            case 1 -> new HandsRequest.Adopt(in.uuid(), in.i64(), in.i64(), RosterCodec.read(in));
            case 12 -> new HandsRequest.TakeOver(in.i64(), in.i32());
            case 2 -> new HandsRequest.Open(claim(in), GroupTerms.read(in));
            case 3, 6 -> start(tag, in);
            case 13 -> {
                List<HandsRequest.Start> starts = in.list(GuardCodec::start);
                List<ProbeRequest.FindProcess> searches = in.list(GuardCodec::search);
                yield new HandsRequest.OpenAndStart(new HandsRequest.Open(claim(in), GroupTerms.read(in)), starts,
                        searches);
            }
            case 96 -> {
                int limit = in.i32();
                yield new HandsRequest.Examine(spawn(in), limit);
            }
            case 97 -> new HandsRequest.Listen(claim(in), in.text(), in.i32());
            case 89 -> new HandsRequest.Hide(claim(in), in.text(), in.text());
            case 98 -> new HandsRequest.Undo(claim(in), in.text(), in.i32());
            case 4 -> new HandsRequest.Signal(claim(in), in.text(), in.i32());
            case 70 -> new HandsRequest.Halt(claim(in), in.text());
            case 5 -> new HandsRequest.Kill(claim(in), in.text());
            case 7 -> new HandsRequest.RemoveAddress(claim(in), in.text(), address(in), in.flag());
            case 8 -> new HandsRequest.CheckAddress(claim(in), in.text(), address(in));
            case 87 -> new HandsRequest.OpenProbePort(claim(in), in.text(), address(in), in.i32(),
                    in.list(GuardCodec::address));
            case 88 -> new HandsRequest.SetRoutes(claim(in), in.text(), RouteSet.read(in));
            case 90 -> new HandsRequest.ConfirmAddress(claim(in), in.text(), address(in));
            case 92 -> new HandsRequest.Tickle(claim(in), in.text(), address(in),
                    in.list(each -> new HandsRequest.Tickle.Peer(each.i32(), address(each), each.i32())));
            case 93 -> new HandsRequest.OpenTunnel(claim(in), in.text(), Tunnelled.valueOf(in.text()), address(in),
                    address(in), in.list(GuardCodec::address).stream().findFirst());
            case 9 -> new HandsRequest.Close(claim(in));
            case 50 -> new HandsRequest.Left(claim(in));
            case 10 -> new HandsRequest.Probe(address(in), in.i32(), in.optionalText());
            case 94 -> new HandsRequest.Look(address(in), in.i32(), in.optionalText());
            case 120 -> new HandsRequest.Inspect(probe(in));
            case 110 -> new HandsRequest.Need(in.text(), in.text());
            case 95 -> new HandsRequest.Announce(claim(in), in.text(), address(in));
            case 11 -> new HandsRequest.Fence(claim(in), in.text());
            default -> throw new WireException("request of an unknown kind");
        };
    }

    private static void probe(Packer out, ProbeRequest request) {
        switch (request) {
            case ProbeRequest.FindAddress r -> out.tag(1).text(r.literal());
            case ProbeRequest.FindMount r -> storage(out.tag(2), r);
            case ProbeRequest.FindProcess r -> search(out.tag(3), r);
            case ProbeRequest.IdentifyProcess r -> spawn(out.tag(10), r.program());
            case ProbeRequest.IdentifyListeners r -> spawn(out.tag(11), r.program());
            case ProbeRequest.FindUncontained r -> out.tag(4).text(r.group()).text(r.resource());
            case ProbeRequest.FindDelegation r -> out.tag(13).text(r.group()).text(r.resource());
            case ProbeRequest.SampleDisk r -> {
                storage(out.tag(14), r.storage());
                out.i64(r.offset()).flag(r.evenIfUnused());
            }
            case ProbeRequest.Run r -> spawn(out.tag(5).i32(r.command().limitMillis()), r.command().program());
            case ProbeRequest.IdentifyStorage r -> storage(out.tag(6), r.storage());
            case ProbeRequest.IdentifyUnit r -> out.tag(7).text(r.unit()).list(r.claimed(), Packer::text);
            case ProbeRequest.PlanUnit r -> out.tag(12).text(r.unit()).list(r.claimed(), Packer::text);
            case ProbeRequest.FindLinkFault r -> out.tag(8).text(r.name());
            case ProbeRequest.Ping r -> out.tag(9).text(r.literal()).i32(r.limitMillis());
        }
    }

    private static void search(Packer out, ProbeRequest.FindProcess r) {
        spawn(out.list(r.fingerprints(), Packer::text), r.program());
    }

    private static ProbeRequest.FindProcess search(Unpacker in) throws WireException {
        var fingerprints = in.list(Unpacker::text);
        return new ProbeRequest.FindProcess(spawn(in), fingerprints);
    }

    private static void storage(Packer out, ProbeRequest.FindMount r) {
        out.text(r.device()).text(r.directory()).text(r.type()).text(r.options());
    }

    private static ProbeRequest.FindMount storage(Unpacker in) throws WireException {
        return new ProbeRequest.FindMount(in.text(), in.text(), in.text(), in.text());
    }

    private static ProbeRequest probe(Unpacker in) throws WireException {
        return switch (in.tag()) {
            case 1 -> new ProbeRequest.FindAddress(in.text());
            case 2 -> storage(in);
            case 3 -> search(in);
            case 4 -> new ProbeRequest.FindUncontained(in.text(), in.text());
            case 5 -> {
                int limit = in.i32();
                yield new ProbeRequest.Run(new HandsRequest.Examine(spawn(in), limit));
            }
            case 6 -> new ProbeRequest.IdentifyStorage(storage(in));
            case 7 -> new ProbeRequest.IdentifyUnit(in.text(), in.list(Unpacker::text));
            case 8 -> new ProbeRequest.FindLinkFault(in.text());
            case 9 -> new ProbeRequest.Ping(in.text(), in.i32());
            case 10 -> new ProbeRequest.IdentifyProcess(spawn(in));
            case 11 -> new ProbeRequest.IdentifyListeners(spawn(in));
            case 12 -> new ProbeRequest.PlanUnit(in.text(), in.list(Unpacker::text));
            case 13 -> new ProbeRequest.FindDelegation(in.text(), in.text());
            case 14 -> new ProbeRequest.SampleDisk(storage(in), in.i64(), in.flag());
            default -> throw new WireException("unknown kind of probe");
        };
    }

    private static void spawn(Packer out, HandsRequest.Spawn r) {
        claim(out, r.claim()).text(r.resource()).list(r.argv(), Packer::text).texts(r.env()).text(r.user())
                .text(r.directory());
        switch (r.beginning()) {
            case HandsRequest.Started() -> out.tag(0);
            case HandsRequest.Notified(var watchdog) -> out.tag(1).i64(watchdog);
            case HandsRequest.Forked(var pidFile) -> out.tag(2).text(pidFile);
            case HandsRequest.Completed(var undo, var limit) -> out.tag(3).list(undo, Packer::text).i32(limit);
            case HandsRequest.Attending(var undo, var limit) -> out.tag(4).list(undo, Packer::text).i32(limit);
        }
        var terms = r.terms();
        out.list(terms.environmentFiles(), Packer::text).texts(terms.limits()).flag(terms.nice().isPresent())
                .i32(terms.nice().orElse(0)).i64(terms.memoryMax()).i64(terms.pidsMax());
    }

    private static HandsRequest.Spawn spawn(Unpacker in) throws WireException {
        return new HandsRequest.Spawn(claim(in), in.text(), in.list(Unpacker::text), in.texts(), in.optionalText(),
                in.optionalText(), beginning(in), terms(in));
    }

    private static HandsRequest.Terms terms(Unpacker in) throws WireException {
        var files = in.list(Unpacker::text);
        var limits = in.texts();
        boolean hasNice = in.flag();
        int nice = in.i32();
        return new HandsRequest.Terms(files, limits, hasNice ? OptionalInt.of(nice) : OptionalInt.empty(), in.i64(),
                in.i64());
    }

    private static HandsRequest.Beginning beginning(Unpacker in) throws WireException {
        return switch (in.tag()) {
            case 0 -> new HandsRequest.Started();
            case 1 -> new HandsRequest.Notified(in.i64());
            case 2 -> new HandsRequest.Forked(in.optionalText());
            case 3 -> new HandsRequest.Completed(in.list(Unpacker::text), in.i32());
            case 4 -> new HandsRequest.Attending(in.list(Unpacker::text), in.i32());
            default -> throw new WireException("beginning of an unknown kind");
        };
    }

    static Packer claim(Packer out, Claim claim) {
        return out.i64(claim.incarnation()).text(claim.group()).i64(claim.epoch());
    }

    static Claim claim(Unpacker in) throws WireException {
        return new Claim(in.i64(), in.text(), in.i64());
    }

    static InetAddress address(Unpacker in) throws WireException {
        try {
            return InetAddress.getByAddress(in.bytes());
        } catch (UnknownHostException e) {
            throw new WireException("an address of a wrong length", e);
        }
    }
}
