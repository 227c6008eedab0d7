package io.fci.consensus.codec;

import static io.fci.consensus.codec.SpecCodec.GROUP;
import static io.fci.consensus.codec.SpecCodec.NODE;

import io.fci.core.command.Command;
import io.fci.core.state.Lack;
import io.fci.core.state.Need;
import io.fci.core.state.NodeName;
import io.fci.proto.journal.EntryProto;
import io.fci.proto.journal.SpecProto;
import java.util.List;
import java.util.SortedMap;

/// What nodes lack of what groups need.
final class LackCodec {
    private LackCodec() {}

    static EntryProto.ReportLacks encode(Command.ReportLacks c) {
        return EntryProto.ReportLacks.newBuilder()
                .setNode(c.node().value())
                .setIncarnation(c.incarnation())
                .setGroup(c.group().value())
                .setGeneration(c.generation())
                .addAllLacks(encode(c.lacks()))
                .build();
    }

    static Command decode(EntryProto.ReportLacks in, At at) {
        at.known(in);
        return new Command.ReportLacks(NODE.apply(in.getNode(), at.in("node")),
                at.natural("incarnation", in.getIncarnation()), GROUP.apply(in.getGroup(), at.in("group")),
                at.natural("generation", in.getGeneration()),
                at.list("lacks", in.getLacksList(), LackCodec::decode));
    }

    static SpecProto.NodeLacks encode(NodeName node, List<Lack> lacks) {
        return SpecProto.NodeLacks.newBuilder().setNode(node.value()).addAllLacks(encode(lacks)).build();
    }

    static List<SpecProto.NodeLacks> encode(SortedMap<NodeName, List<Lack>> lacks) {
        return lacks.entrySet().stream().map(each -> encode(each.getKey(), each.getValue())).toList();
    }

    static SortedMap<NodeName, List<Lack>> byNode(List<SpecProto.NodeLacks> in, At at) {
        return at.map("lacks", in, (each, place) -> NODE.apply(each.getNode(), place.in("node")), LackCodec::decode);
    }

    static List<Lack> decode(SpecProto.NodeLacks in, At at) {
        at.known(in);
        return at.list("lacks", in.getLacksList(), LackCodec::decode);
    }

    private static List<SpecProto.Lack> encode(List<Lack> lacks) {
        return lacks.stream().map(lack -> SpecProto.Lack.newBuilder()
                .setKind(switch (lack.need().kind()) {
                    case USER -> SpecProto.Lack.Kind.USER;
                    case PROGRAM -> SpecProto.Lack.Kind.PROGRAM;
                    case DIRECTORY -> SpecProto.Lack.Kind.DIRECTORY;
                    case ENVIRONMENT_FILE -> SpecProto.Lack.Kind.ENVIRONMENT_FILE;
                    case LIMIT -> SpecProto.Lack.Kind.LIMIT;
                    case INTERFACE -> SpecProto.Lack.Kind.INTERFACE;
                    case DEVICE -> SpecProto.Lack.Kind.DEVICE;
                    case UNIT -> SpecProto.Lack.Kind.UNIT;
                    case IDLE_UNIT -> SpecProto.Lack.Kind.IDLE_UNIT;
                    case PORT -> SpecProto.Lack.Kind.PORT;
                })
                .setName(lack.need().name())
                .setWords(lack.words())
                .build()).toList();
    }

    private static Lack decode(SpecProto.Lack in, At at) {
        at.known(in);
        return new Lack(new Need(switch (in.getKind()) {
            case USER -> Need.Kind.USER;
            case PROGRAM -> Need.Kind.PROGRAM;
            case DIRECTORY -> Need.Kind.DIRECTORY;
            case ENVIRONMENT_FILE -> Need.Kind.ENVIRONMENT_FILE;
            case LIMIT -> Need.Kind.LIMIT;
            case INTERFACE -> Need.Kind.INTERFACE;
            case DEVICE -> Need.Kind.DEVICE;
            case UNIT -> Need.Kind.UNIT;
            case IDLE_UNIT -> Need.Kind.IDLE_UNIT;
            case PORT -> Need.Kind.PORT;
            case KIND_UNSPECIFIED, UNRECOGNIZED -> throw at.in("kind").wrong("unknown value " + in.getKindValue());
        }, in.getName()), in.getWords());
    }
}
