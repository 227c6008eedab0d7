package io.fci.copy.wire;

import io.fci.core.replication.PostgresAccess;
import io.fci.core.replication.PostgresGoal;
import io.fci.core.state.PostgresSettings;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Encodes a [PostgresGoal]. Fields that have their default are left out.
public final class PostgresWire {
    /// Carries the goal to a check. Unlike an argument, other users cannot read it.
    public static final String GOAL_VARIABLE = "FCI_COPY_GOAL";
    /// The guard replaces the request with the descriptor of a filter's table, or with the reason why there is none.
    public static final String FILTER_VARIABLE = "FCI_LISTEN_FILTER";
    public static final String FILTER_REQUEST = "requested";

    private PostgresWire() {}

    public static String encode(PostgresGoal goal) {
        return write(goal, new WireFields()).toString();
    }

    public static PostgresGoal goal(String line) throws IOException {
        return line.isEmpty() ? PostgresGoal.NONE : CopyWire.decode(line, PostgresWire::read);
    }

    static WireFields write(PostgresGoal goal, WireFields out) {
        var settings = goal.settings();
        settings.parameters().forEach((name, value) -> out.put("name", name).put("value", value));
        settings.slots().forEach(slot -> out.put(slot.logical() ? "logical" : "physical", slot.name()));
        if (goal.access().scope() != PostgresAccess.Scope.EVERY_ADDRESS) {
            out.put("scope", goal.access().scope());
        }
        out.putAll("admit", goal.access().addresses()).putCollations(goal.collations());
        return out.putAll("hba", settings.hba()).putIfSet("clone_rate", settings.cloneRateBytes())
                .putIfSet("generation", goal.generation())
                .putIfSet("defers", goal.defersSettings()).putIfSet("lowers", goal.lowersLimits())
                .putIfSet("loses", goal.losesCommits())
                .putIfSet("reuses", goal.reusesData()).putIfSet("was_member", goal.wasMember())
                .putAll("member_node", goal.members()).putAll("standby_address", goal.standbys())
                .putAll("address", goal.address().isEmpty() ? List.of() : List.of(goal.address()));
    }

    static PostgresGoal read(WireFields in) {
        var parameters = new TreeMap<String, String>();
        for (int i = 0; i < in.all("name").size(); i++) {
            parameters.put(in.all("name").get(i).toLowerCase(Locale.ROOT), in.all("value").get(i));
        }
        var slots = Stream.concat(in.all("physical").stream().map(name -> new PostgresSettings.Slot(name, false)),
                in.all("logical").stream().map(name -> new PostgresSettings.Slot(name, true))).toList();
        return new PostgresGoal(
                new PostgresSettings(parameters, in.all("hba"), slots, in.optionalNumber("clone_rate").orElse(0)),
                in.optionalNumber("generation").orElse(0),
                in.flag("defers"), in.flag("lowers"), in.flag("loses"), in.flag("reuses"), in.flag("was_member"),
                in.all("member_node"),
                in.text("address"), in.all("standby_address"), new PostgresAccess(
                        in.has("scope")
                                ? PostgresAccess.Scope.valueOf(in.text("scope"))
                                : PostgresAccess.Scope.EVERY_ADDRESS,
                        in.all("admit")),
                in.collations());
    }
}
