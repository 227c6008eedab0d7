package io.fci.acceptance.replication;

import static io.fci.acceptance.Eventually.eventually;

import com.google.gson.JsonObject;
import io.fci.acceptance.Lab;
import io.fci.acceptance.Seen;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The copies of a group, as `fci get group` shows them.
///
/// @param states by node, such as `IN_SYNC`
public record GroupCopies(String state, String owner, long epoch, boolean changing, Map<String, String> states,
        JsonObject json) {
    static final Duration LIMIT = Duration.ofSeconds(150);

    public static GroupCopies await(Lab lab, String group, String what, Predicate<GroupCopies> good) {
        return of(eventually(what, LIMIT, () -> lab.look("get group " + group),
                answer -> answer.code() == 0 && good.test(of(answer.json()))).json());
    }

    /// A stall that ends at the wrong moment leaves a lease that one voter refuses. Its node then drains and rejoins.
    static void awaitAcceptedLeases(Lab lab) {
        eventually("no lease is refused", LIMIT, () -> lab.look("status"),
                answer -> answer.code() == 0 && !answer.out().contains("LEASE_REFUSED"));
    }

    private static GroupCopies of(JsonObject json) {
        var group = Seen.Group.of(json);
        var status = json.getAsJsonObject("status");
        var states = new TreeMap<String, String>();
        Optional.ofNullable(status.getAsJsonArray("copies")).ifPresent(copies -> copies.forEach(copy -> states.put(
                copy.getAsJsonObject().get("node").getAsString(),
                copy.getAsJsonObject().get("state").getAsString().replace("STATE_", ""))));
        return new GroupCopies(group.state().replace("STATE_", ""), group.owner(), group.epoch(),
                status.has("operation"), states, status);
    }

    /// For the report of a failure.
    static String describe(Lab lab, String group) {
        return lab.fci("status").out() + tail(lab.fci("history").out(), 60) + lab.plan.nodes().stream()
                .map(node -> "\n" + node + ":\n" + tail(lab.fci("logs", group, "--node", node).out(), 40))
                .collect(Collectors.joining());
    }

    private static String tail(String text, int lines) {
        return text.lines().skip(Math.max(0, text.lines().count() - lines)).collect(Collectors.joining("\n"));
    }

    boolean isOnline() {
        return state.equals("ONLINE") && !changing;
    }

    public boolean isComplete() {
        return isOnline() && Set.of("IN_SYNC", "ONLINE").containsAll(states.values());
    }

    boolean is(String node, String expected) {
        return expected.equals(states.get(node));
    }

    List<String> standbys() {
        return states.keySet().stream().filter(node -> !node.equals(owner)).toList();
    }

    boolean says(String text) {
        return json.toString().contains(text);
    }
}
