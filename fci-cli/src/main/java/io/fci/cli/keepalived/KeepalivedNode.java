package io.fci.cli.keepalived;

import static io.fci.cli.keepalived.ImportNote.Result.IGNORED;
import static io.fci.cli.keepalived.ImportNote.Result.MAPPED;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// One node's parsed configuration.
final class KeepalivedNode {
    private final String name;
    private final ConfigDirective root;
    private final ConfigDirective globals;
    private final Map<String, ConfigDirective> definitions = new LinkedHashMap<>();
    private final Map<ConfigDirective, Integer> positions = new HashMap<>();
    private final String scriptUser;
    private final String defaultInterface;

    KeepalivedNode(String name, ConfigDirective root) {
        this.name = name;
        this.root = root;
        globals = new ConfigDirective(root.line());
        globals.children().addAll(root.entries("defaults", "global_defs"));
        scriptUser = globals.setting("script_user", "user of scripts").map(ScriptCall::user).orElse("");
        defaultInterface = globals.setting("default_interface", "ip_address.interface")
                .map(each -> each.interfaceName(1)).orElse("");
        for (var block : root.all("vrrp_instance", "vrrp_sync_group", "vrrp_script", "vrrp_track_process",
                "vrrp_track_file", "track_file")) {
            positions.put(block, positions.size());
            if (definitions.putIfAbsent(key(block.keyword(), block.word(1)), block) != null) {
                block.reportBlock(IGNORED, "the name is already defined, and keepalived uses the first definition");
            }
        }
    }

    String name() {
        return name;
    }

    ConfigDirective root() {
        return root;
    }

    String scriptUser() {
        return scriptUser;
    }

    boolean strictMode() {
        return !globals.all("vrrp_strict").isEmpty();
    }

    /// Empty if the instance names none, as is possible with unicast.
    String interfaceOf(ConfigDirective instance) {
        return instance.setting("interface", "ip_address.interface and a link requirement")
                .map(each -> each.interfaceName(1)).orElse(defaultInterface);
    }

    Optional<ConfigDirective> definition(String kind, String id) {
        return Optional.ofNullable(definitions.get(key(kind, id)));
    }

    boolean precedes(ConfigDirective first, ConfigDirective second) {
        return positions.get(first) < positions.get(second);
    }

    List<VrrpUnit> units() {
        var units = new ArrayList<VrrpUnit>();
        var free = new LinkedHashSet<>(defined("vrrp_instance"));
        for (var sync : defined("vrrp_sync_group")) {
            var members = new ArrayList<ConfigDirective>();
            for (var entry : sync.entries("one group", "group")) {
                entry.report(MAPPED, "member of the group");
                for (var id : entry.words()) {
                    definition("vrrp_instance", id).filter(free::remove).ifPresentOrElse(members::add,
                            () -> entry.report(IGNORED,
                                    "names an instance that is undefined or already in a sync group"));
                }
            }
            if (members.isEmpty()) {
                sync.reportBlock(IGNORED, "has no instances in a 'group' block, so keepalived removes it too");
            } else {
                units.add(new VrrpUnit(this, sync, members));
            }
        }
        free.forEach(instance -> units.add(new VrrpUnit(this, instance, List.of(instance))));
        return units;
    }

    private List<ConfigDirective> defined(String keyword) {
        return definitions.values().stream().filter(block -> block.keyword().equals(keyword)).toList();
    }

    /// The same for a definition (`vrrp_script`) and for the list that refers to it (`track_script`).
    private static String key(String keyword, String id) {
        return keyword.substring(keyword.lastIndexOf('_') + 1) + " " + id;
    }
}
