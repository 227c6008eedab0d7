package io.fci.core.state;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Sentences that are protocol below [Feature#TYPED_NODE_STATUS]. Earlier releases write and parse them, so they must
/// never change.
public final class LegacyText {
    private static final String SHUTTING_DOWN = " is shutting down";
    private static final String OF = " of ";
    private static final String ENDED_IN_MAINTENANCE = " ended in maintenance: ";
    private static final String CUT_OFF = "cut off from ";
    private static final Pattern ADDRESS_CONFLICT = Pattern.compile("group \\S+ is online here, but ");

    private LegacyText() {}

    /// The reason with which a node pauses itself.
    public static String shutdownReason(NodeName node) {
        return node + SHUTTING_DOWN;
    }

    /// Whether the node's pause has the reason of a shutdown and no principal.
    public static boolean isShutdown(Node node) {
        return node.pauseState().paused()
                .filter(paused -> paused.by().isEmpty() && paused.reason().equals(shutdownReason(node.name())))
                .isPresent();
    }

    /// The concern with which a node reports an exit during maintenance.
    public static String concern(Conditions.Exit exit) {
        return exit.resource() + OF + exit.group() + ENDED_IN_MAINTENANCE + exit.details();
    }

    /// The conditions that these concerns express.
    public static Conditions conditions(List<String> concerns) {
        return new Conditions(concerns.stream().flatMap(concern -> exit(concern).stream()).toList(),
                concerns.stream().filter(concern -> concern.startsWith(CUT_OFF))
                        .flatMap(concern -> Stream.of(concern.split("[, ]+"))).filter(Networks::isNetwork).toList());
    }

    /// The warnings among these concerns, below [Feature#TYPED_WARNINGS].
    public static List<NodeWarning> warnings(List<String> concerns) {
        return concerns.stream().flatMap(text -> kind(text).map(kind -> new NodeWarning(kind, text)).stream()).toList();
    }

    private static Optional<NodeWarning.Kind> kind(String concern) {
        if (concern.startsWith("the first network path ")) {
            return Optional.of(NodeWarning.Kind.FIRST_PATH_FAILED);
        }
        if (concern.startsWith("the second network path ")) {
            return Optional.of(NodeWarning.Kind.SECOND_PATH_FAILED);
        }
        return Optional.of(NodeWarning.Kind.ADDRESS_CONFLICT)
                .filter(_ -> ADDRESS_CONFLICT.matcher(concern).lookingAt());
    }

    private static Optional<Conditions.Exit> exit(String concern) {
        int end = concern.indexOf(ENDED_IN_MAINTENANCE);
        var names = concern.substring(0, Math.max(0, end)).split(OF, -1);
        return names.length == 2 && Names.isLabel(names[0]) && Names.isLabel(names[1])
                ? Optional.of(new Conditions.Exit(new GroupName(names[1]), new ResourceName(names[0]),
                        concern.substring(end + ENDED_IN_MAINTENANCE.length())))
                : Optional.empty();
    }
}
