package io.fci.guard.protocol;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// [ToDaemon] as bytes and back.
public final class DaemonCodec {
    private DaemonCodec() {}

    public static byte[] encode(ToDaemon message) {
        var out = new Packer(Frames.LIMIT);
        switch (message) {
            case ToDaemon.Welcome m ->
                Envelope.profile(out.tag(1).uuid(m.guard()).i64(m.holds()), m.profile()).flag(m.realTime())
                        .flag(m.demoLoopback()).flag(m.tunnels()).list(m.concerns(), Packer::text)
                        .list(m.voters(), Packer::text);
            case ToDaemon.LeaseHeld m -> out.tag(2).i64(m.incarnation()).i64(m.unattendedMillis());
            case ToDaemon.LeaseLost m -> out.tag(3).i64(m.incarnation()).tag(m.reason().code()).text(m.why());
            case ToDaemon.Suspended m ->
                out.tag(19).i64(m.incarnation()).tag(m.reason().code()).text(m.why()).i64(m.elapsedMillis());
            case ToDaemon.Resumed m ->
                out.tag(20).i64(m.incarnation()).tag(m.reason().code()).text(m.why()).i64(m.millis()).i32(m.frozen());
            case ToDaemon.GroupStopped m -> GuardCodec.claim(out.tag(21), m.group()).text(m.reason().name());
            case ToDaemon.GroupStopping m ->
                GuardCodec.claim(out.tag(26), m.group()).text(m.reason().name()).text(m.blocked());
            case ToDaemon.SuspensionObstacle m ->
                GuardCodec.claim(out.tag(22), m.group()).text(m.obstacle().map(GroupStopReason::name));
            case ToDaemon.TeardownBlocked m -> out.tag(27).text(m.reason());
            case ToDaemon.Parked m -> out.tag(40).i64(m.incarnation()).i64(m.requestedNanos());
            case ToDaemon.RefusedBy m -> out.tag(23).text(m.acceptor()).i64(m.incarnation());
            case ToDaemon.Unattended m ->
                out.tag(24).text(m.node()).i64(m.incarnation()).tag(m.reason().code()).text(m.why());
            case ToDaemon.Released m -> GuardCodec.claim(out.tag(25).text(m.node()), m.group()).text(m.reason().name());
            case ToDaemon.TornDown m -> out.tag(4).i64(m.incarnation()).tag(m.reason().code()).text(m.why())
                    .list(m.steps(), (p, step) -> p.text(step.what()).i64(step.micros()));
            case ToDaemon.Silent m ->
                out.tag(5).text(m.acceptor()).i64(m.acceptorIncarnation()).text(m.node()).i64(m.incarnation())
                        .i64(m.ageMillis());
            case ToDaemon.Attest m ->
                out.tag(6).text(m.acceptor()).i64(m.acceptorIncarnation()).text(m.node()).i64(m.incarnation())
                        .i64(m.ageMillis());
            case ToDaemon.Heard m -> out.tag(7).text(m.acceptor()).text(m.node()).i64(m.incarnation());
            case ToDaemon.Overdue m -> out.tag(18).text(m.node());
            case ToDaemon.Dead m -> out.tag(8).text(m.node()).i64(m.incarnation()).tag(m.reason().code());
            case ToDaemon.Exited m -> out.tag(9).text(m.group()).i64(m.epoch()).text(m.resource()).i64(m.pid())
                    .i32(m.status()).i32(m.signal());
            case ToDaemon.HandedOver m -> out.tag(51).text(m.group()).i64(m.epoch()).text(m.resource());
            case ToDaemon.TimeoutExtended m ->
                out.tag(60).text(m.group()).i64(m.epoch()).text(m.resource()).i64(m.millis());
            case ToDaemon.AddressLost m -> out.tag(10).text(m.group()).i64(m.epoch()).text(m.resource())
                    .bytes(m.address().getAddress());
            case ToDaemon.Health m -> health(out.tag(50), m.health());
            case ToDaemon.Reply m -> answer(out.tag(11).i64(m.id()), m.answer());
            case ToDaemon.Alive _ -> out.tag(12);
            case ToDaemon.Counts m -> out.tag(16).i64(m.incarnation()).i64(m.version());
            case ToDaemon.Plane(var status) -> out.tag(17).text(status.publicKey())
                    .list(List.copyOf(status.failedPaths().entrySet()),
                            (p, path) -> p.text(path.getKey()).tag(path.getValue()))
                    .list(status.problems(), Packer::text);
            case ToDaemon.Superseded _ -> out.tag(13);
            case ToDaemon.ShutDown m -> out.tag(15).i64(m.millis());
            case ToDaemon.Reach m -> out.tag(14).flag(m.majority()).list(m.unanswered(), Packer::text);
        }
        return out.done();
    }

    public static ToDaemon decode(ByteBuffer bytes) throws WireException {
        return Unpacker.whole(bytes, in -> switch (in.tag()) {
            case 1 -> new ToDaemon.Welcome(in.uuid(), in.i64(), Envelope.profile(in), in.flag(), in.flag(),
                    in.flag(), in.list(Unpacker::text), in.list(Unpacker::text));
            case 2 -> new ToDaemon.LeaseHeld(in.i64(), in.i64());
            case 3 -> new ToDaemon.LeaseLost(in.i64(), LeaseLossReason.ofCode(in.tag()), in.text());
            case 19 -> new ToDaemon.Suspended(in.i64(), LeaseLossReason.ofCode(in.tag()), in.text(), in.i64());
            case 20 -> new ToDaemon.Resumed(in.i64(), LeaseLossReason.ofCode(in.tag()), in.text(), in.i64(), in.i32());
            case 21 -> new ToDaemon.GroupStopped(GuardCodec.claim(in), GroupStopReason.valueOf(in.text()));
            case 26 ->
                new ToDaemon.GroupStopping(GuardCodec.claim(in), GroupStopReason.valueOf(in.text()), in.optionalText());
            case 22 ->
                new ToDaemon.SuspensionObstacle(GuardCodec.claim(in), in.optionalText().map(GroupStopReason::valueOf));
            case 27 -> new ToDaemon.TeardownBlocked(in.text());
            case 40 -> new ToDaemon.Parked(in.i64(), in.i64());
            case 23 -> new ToDaemon.RefusedBy(in.text(), in.i64());
            case 24 -> new ToDaemon.Unattended(in.text(), in.i64(), LeaseLossReason.ofCode(in.tag()), in.text());
            case 25 -> new ToDaemon.Released(in.text(), GuardCodec.claim(in), GroupStopReason.valueOf(in.text()));
            case 4 -> new ToDaemon.TornDown(in.i64(), LeaseLossReason.ofCode(in.tag()), in.text(),
                    in.list(each -> new TeardownStep(each.text(), each.i64())));
            case 5 -> new ToDaemon.Silent(in.text(), in.i64(), in.text(), in.i64(), in.i64());
            case 6 -> new ToDaemon.Attest(in.text(), in.i64(), in.text(), in.i64(), in.i64());
            case 7 -> new ToDaemon.Heard(in.text(), in.text(), in.i64());
            case 18 -> new ToDaemon.Overdue(in.text());
            case 8 -> new ToDaemon.Dead(in.text(), in.i64(), LeaseLossReason.ofCode(in.tag()));
            case 9 -> new ToDaemon.Exited(in.text(), in.i64(), in.text(), in.i64(), in.i32(), in.i32());
            case 10 -> new ToDaemon.AddressLost(in.text(), in.i64(), in.text(), GuardCodec.address(in));
            case 51 -> new ToDaemon.HandedOver(in.text(), in.i64(), in.text());
            case 60 -> new ToDaemon.TimeoutExtended(in.text(), in.i64(), in.text(), in.i64());
            case 50 -> new ToDaemon.Health(health(in));
            case 11 -> new ToDaemon.Reply(in.i64(), answer(in));
            case 12 -> new ToDaemon.Alive();
            case 13 -> new ToDaemon.Superseded();
            case 14 -> new ToDaemon.Reach(in.flag(), in.list(Unpacker::text));
            case 15 -> new ToDaemon.ShutDown(in.i64());
            case 16 -> new ToDaemon.Counts(in.i64(), in.i64());
            case 17 ->
                new ToDaemon.Plane(new LeasePlaneStatus(in.optionalText(), failedPaths(in), in.list(Unpacker::text)));
            default -> throw new WireException("message of an unknown kind");
        });
    }

    private static Map<String, Integer> failedPaths(Unpacker in) throws WireException {
        var paths = new TreeMap<String, Integer>();
        in.list(each -> Map.entry(each.text(), each.tag())).forEach(path -> paths.put(path.getKey(), path.getValue()));
        return paths;
    }

    private static void health(Packer out, LeaseHealth h) {
        out.i64(h.incarnation()).i64(h.nearMisses()).i64(h.leastMarginMillis()).i64(h.gaps()).i64(h.longGaps())
                .i64(h.longestGapMillis()).i64(h.strangers())
                .list(h.peers(), (p, peer) -> p.text(peer.name()).i64(peer.unheardMillis()).i64(peer.missed())
                        .i64(peer.malformed()).i64(peer.unsealed()).i64(peer.repeated()).i64(peer.misnamed())
                        .i64(peer.unsent()));
    }

    private static LeaseHealth health(Unpacker in) throws WireException {
        return new LeaseHealth(in.i64(), in.i64(), in.i64(), in.i64(), in.i64(), in.i64(), in.i64(),
                in.list(each -> new LeaseHealth.Peer(each.text(), each.i64(), each.i64(), each.i64(), each.i64(),
                        each.i64(), each.i64(), each.i64())));
    }

    private static void answer(Packer out, HandsAnswer answer) {
        switch (answer) {
            case HandsAnswer.Done _ -> out.tag(1);
            case HandsAnswer.Spawned a -> out.tag(2).i64(a.pid());
            case HandsAnswer.Steps a ->
                out.tag(6).list(a.steps(), (each, step) -> answer(each.i64(step.millis()), step.answer()));
            case HandsAnswer.Checked a -> out.tag(3).flag(a.present());
            case HandsAnswer.Seen a -> out.tag(51).text(a.answers()).text(a.remembered());
            case HandsAnswer.Examined a -> out.tag(52).i32(a.status()).i32(a.signal()).flag(a.late()).text(a.said());
            case HandsAnswer.Said a -> out.tag(53).flag(a.well()).text(a.words());
            case HandsAnswer.Left a -> out.tag(50).i64(a.nanos());
            case HandsAnswer.TakenOver a -> out.tag(5).list(a.open(), GuardCodec::claim)
                    .list(a.kept(), DaemonCodec::kept).flag(a.more());
            case HandsAnswer.Refused a -> out.tag(4).tag(a.reason().ordinal()).text(a.sentence()).texts(a.facts());
        }
    }

    private static HandsAnswer answer(Unpacker in) throws WireException {
        int tag = in.tag();
        return tag == 6 ? new HandsAnswer.Steps(in.list(DaemonCodec::step)) : singleAnswer(tag, in);
    }

    private static HandsAnswer.Step step(Unpacker in) throws WireException {
        long millis = in.i64();
        return new HandsAnswer.Step(singleAnswer(in.tag(), in), millis);
    }

    private static HandsAnswer singleAnswer(int tag, Unpacker in) throws WireException {
        return switch (tag) {
            case 1 -> new HandsAnswer.Done();
            case 2 -> new HandsAnswer.Spawned(in.i64());
            case 3 -> new HandsAnswer.Checked(in.flag());
            case 51 -> new HandsAnswer.Seen(in.optionalText(), in.optionalText());
            case 52 -> new HandsAnswer.Examined(in.i32(), in.i32(), in.flag(), in.text());
            case 53 -> new HandsAnswer.Said(in.flag(), in.text());
            case 50 -> new HandsAnswer.Left(in.i64());
            case 5 -> new HandsAnswer.TakenOver(in.list(GuardCodec::claim), in.list(DaemonCodec::kept), in.flag());
            case 4 -> new HandsAnswer.Refused(reason(in.tag()), in.text(), in.texts());
            default -> throw new WireException("answer of an unknown kind");
        };
    }

    private static void kept(Packer out, Kept kept) {
        GuardCodec.claim(out, kept.claim()).text(kept.resource()).text(kept.memo()).list(kept.main().stream().toList(),
                (p, main) -> p.i64(main.pid()).flag(main.ended()).i32(main.status()).i32(main.signal()));
    }

    private static Kept kept(Unpacker in) throws WireException {
        return new Kept(GuardCodec.claim(in), in.text(), in.text(),
                in.list(each -> new Kept.Main(each.i64(), each.flag(), each.i32(), each.i32())).stream().findFirst());
    }

    private static HandsReason reason(int ordinal) throws WireException {
        if (ordinal >= HandsReason.values().length) {
            throw new WireException("unknown reason " + ordinal);
        }
        return HandsReason.values()[ordinal];
    }
}
