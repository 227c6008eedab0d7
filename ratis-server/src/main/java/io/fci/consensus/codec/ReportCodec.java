package io.fci.consensus.codec;

import static io.fci.consensus.codec.SpecCodec.GROUP;
import static io.fci.consensus.codec.SpecCodec.NODE;
import static io.fci.consensus.codec.SpecCodec.RESOURCE;

import io.fci.core.command.Command;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.proto.journal.EntryProto;
import java.util.Optional;
import java.util.OptionalLong;

/// What owners of groups say of what they run, as entries hold it.
final class ReportCodec {
    private ReportCodec() {}

    static EntryProto.Released encode(Command.Released c) {
        var out = EntryProto.Released.newBuilder()
                .setNode(c.node().value())
                .setIncarnation(c.incarnation())
                .setGroup(c.group().value())
                .setEpoch(c.epoch())
                .addAllStopped(c.stopped().stream().map(ReportCodec::encode).toList());
        c.byGuard().map(SuspensionCodec::encode).ifPresent(out::setByGuard);
        c.probedGeneration().ifPresent(out::setProbedGeneration);
        return out.build();
    }

    static Command decode(EntryProto.Released in, At at) {
        at.known(in);
        return new Command.Released(node(in.getNode(), at), at.natural("incarnation", in.getIncarnation()),
                group(in.getGroup(), at), at.natural("epoch", in.getEpoch()),
                at.list("stopped", in.getStoppedList(), ReportCodec::decode),
                at.optional("by_guard", in.hasByGuard(), in.getByGuard(), SuspensionCodec::decode),
                in.hasProbedGeneration()
                        ? OptionalLong.of(at.natural("probed_generation", in.getProbedGeneration()))
                        : OptionalLong.empty());
    }

    private static EntryProto.Released.Stopped encode(Command.StoppedResource stopped) {
        return EntryProto.Released.Stopped.newBuilder()
                .setResource(stopped.resource().value())
                .setAttempt(stopped.attempt())
                .setElapsedMillis(stopped.elapsedMillis())
                .build();
    }

    private static Command.StoppedResource decode(EntryProto.Released.Stopped in, At at) {
        at.known(in);
        return new Command.StoppedResource(RESOURCE.apply(in.getResource(), at.in("resource")),
                at.natural("attempt", in.getAttempt()), at.natural("elapsed_millis", in.getElapsedMillis()));
    }

    static EntryProto.ReportResource encode(Command.ReportResource report) {
        var what = EntryProto.Report.newBuilder();
        switch (report.report()) {
            case Command.Report.Online(var checks) -> {
                var online = EntryProto.Report.Online.newBuilder();
                checks.ifPresent(online::setChecks);
                what.setOnline(online);
            }
            case Command.Report.Checked(var well, var words) -> what.setChecked(EntryProto.Report.Checked.newBuilder()
                    .setWell(well).setWords(words));
            case Command.Report.Stopped(var extended) ->
                what.setStopped(EntryProto.Report.Stopped.newBuilder().setExtended(extended));
            case Command.Report.Failed(var why, var cause) -> {
                var failed = EntryProto.Report.Failed.newBuilder().setWhy(why);
                cause.ifPresent(failed::setCause);
                what.setFailed(failed);
            }
            case Command.Report.Stuck(var why) -> what.setStuck(EntryProto.Report.Stuck.newBuilder().setWhy(why));
            case Command.Report.Seen seen -> what.setSeen(encode(seen));
            case Command.Report.Removed(var revision) -> what.setRemovedThrough(revision);
            case Command.Report.Mended(var mended) -> what.setMended(EntryProto.Report.Mended.newBuilder()
                    .setWhat(mended));
        }
        return EntryProto.ReportResource.newBuilder()
                .setNode(report.node().value())
                .setIncarnation(report.incarnation())
                .setGroup(report.group().value())
                .setEpoch(report.epoch())
                .setResource(report.resource().value())
                .setAttempt(report.attempt())
                .setReport(what)
                .setElapsedMillis(report.elapsedMillis())
                .addAllStartedBefore(report.startedBefore().stream().map(ReportCodec::encode).toList())
                .build();
    }

    static Command decode(EntryProto.ReportResource in, At at) {
        at.known(in);
        return new Command.ReportResource(node(in.getNode(), at), at.natural("incarnation", in.getIncarnation()),
                group(in.getGroup(), at), at.natural("epoch", in.getEpoch()),
                RESOURCE.apply(in.getResource(), at.in("resource")), at.natural("attempt", in.getAttempt()),
                at.required("report", in.hasReport(), in.getReport(), ReportCodec::decode),
                at.natural("elapsed_millis", in.getElapsedMillis()),
                at.list("started_before", in.getStartedBeforeList(), ReportCodec::decode));
    }

    private static EntryProto.ReportResource.Started encode(Command.StartedResource started) {
        return EntryProto.ReportResource.Started.newBuilder().setResource(started.resource().value())
                .setAttempt(started.attempt()).setElapsedMillis(started.elapsedMillis())
                .setEarlierMillis(started.earlierMillis()).build();
    }

    private static Command.StartedResource decode(EntryProto.ReportResource.Started in, At at) {
        at.known(in);
        return new Command.StartedResource(RESOURCE.apply(in.getResource(), at.in("resource")),
                at.natural("attempt", in.getAttempt()), at.natural("elapsed_millis", in.getElapsedMillis()),
                at.natural("earlier_millis", in.getEarlierMillis()));
    }

    private static Command.Report decode(EntryProto.Report in, At at) {
        at.known(in);
        return switch (in.getReportCase()) {
            case ONLINE -> {
                var online = in.getOnline();
                at.in("online").known(online);
                yield new Command.Report.Online(
                        at.optional("checks", online.hasChecks(), online.getChecks(), At::text));
            }
            case CHECKED -> {
                at.in("checked").known(in.getChecked());
                yield new Command.Report.Checked(in.getChecked().getWell(), in.getChecked().getWords());
            }
            case STOPPED -> {
                at.in("stopped").known(in.getStopped());
                yield new Command.Report.Stopped(in.getStopped().getExtended());
            }
            case FAILED -> {
                var failed = in.getFailed();
                at.in("failed").known(failed);
                yield new Command.Report.Failed(failed.getWhy(), failed.hasCause()
                        ? Optional.of(failed.getCause())
                        : Optional.empty());
            }
            case STUCK -> {
                at.in("stuck").known(in.getStuck());
                yield new Command.Report.Stuck(in.getStuck().getWhy());
            }
            case REMOVED_THROUGH -> new Command.Report.Removed(at.natural("removed_through", in.getRemovedThrough()));
            case MENDED -> {
                at.in("mended").known(in.getMended());
                yield new Command.Report.Mended(in.getMended().getWhat());
            }
            case SEEN -> decode(in.getSeen(), at.in("seen"));
            case REPORT_NOT_SET -> throw at.wrong("missing");
        };
    }

    private static EntryProto.Report.Seen encode(Command.Report.Seen seen) {
        var out = EntryProto.Report.Seen.newBuilder().setHardware(seen.hardware());
        seen.by().forEach(node -> out.addBy(node.value()));
        seen.otherwise().forEach((node, what) -> out.addOtherwise(EntryProto.Report.Seen.Otherwise.newBuilder()
                .setNode(node.value()).setWhat(what)));
        return out.build();
    }

    private static Command.Report decode(EntryProto.Report.Seen in, At at) {
        at.known(in);
        return new Command.Report.Seen(in.getHardware(), at.list("by", in.getByList(), NODE),
                at.map("otherwise", in.getOtherwiseList(), (o, place) -> {
                    place.known(o);
                    return NODE.apply(o.getNode(), place.in("node"));
                }, (o, place) -> o.getWhat()));
    }

    private static GroupName group(String name, At at) {
        return GROUP.apply(name, at.in("group"));
    }

    private static NodeName node(String name, At at) {
        return NODE.apply(name, at.in("node"));
    }
}
