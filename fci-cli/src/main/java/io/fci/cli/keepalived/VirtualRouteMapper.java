package io.fci.cli.keepalived;

import static io.fci.cli.keepalived.ImportNote.Result.CHANGED;
import static io.fci.cli.keepalived.ImportNote.Result.LOST;
import static io.fci.cli.keepalived.ImportNote.Result.MAPPED;

import io.fci.v1.Route;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// Attaches each entry of `virtual_routes` to an address. A route is imported whole or not at all: a part of it could misdirect traffic.
final class VirtualRouteMapper {
    private static final int MAX_ROUTES = 32;
    private static final Map<String, String> TABLES = Map.of("main", "254", "default", "253");

    private final ConfigDirective entry;
    private final Route.Builder route = Route.newBuilder();
    private final Set<Boolean> v4 = new HashSet<>();
    private Optional<InetAddress> source = Optional.empty();
    private Optional<InetAddress> gateway = Optional.empty();

    private VirtualRouteMapper(ConfigDirective entry) {
        this.entry = entry;
    }

    /// @param taken the keys of other groups' routes
    /// @return the keys of this unit's routes
    static Set<String> map(VrrpUnit unit, Set<String> local, List<VirtualAddressMapper.Mapped> addresses,
            Set<String> taken) {
        var keys = new HashSet<String>();
        for (var instance : unit.instances()) {
            for (var entry : instance.entries("ip_address.routes", "virtual_routes")) {
                var mapper = new VirtualRouteMapper(entry);
                mapper.parse(local).or(() -> mapper.attach(addresses, key -> !taken.contains(key) && keys.add(key)))
                        .ifPresentOrElse(
                                obstacle -> entry.report(LOST, obstacle),
                                () -> entry.report(MAPPED, "ip_address.routes"));
            }
        }
        return keys;
    }

    /// @return why the route cannot be imported
    private Optional<String> parse(Set<String> local) {
        for (int i = 0; i < entry.words().size(); i++) {
            var word = entry.word(i);
            switch (word) {
                case "to", "unicast" -> entry.word(i + 1);
                case "inet", "inet6" -> v4.add(word.equals("inet"));
                case "default", "any", "all" -> route.setDestination("default");
                case "default6" -> {
                    route.setDestination("default");
                    v4.add(false);
                }
                case "src" -> source = Optional.of(address(++i).ip());
                case "via", "gw" -> {
                    i += entry.word(i + 1).matches("inet6?") ? 2 : 1;
                    var hop = address(i);
                    if (!hop.ip().isLinkLocalAddress() && !hop.movable()) {
                        return Optional.of("the gateway is not the address of another host");
                    }
                    gateway = Optional.of(hop.ip());
                    route.setGateway(hop.literal());
                }
                case "dev", "oif" -> {
                    var device = entry.interfaceName(++i);
                    route.setInterface(local.contains(device) ? "" : device);
                }
                case "metric", "priority", "preference" ->
                    route.setMetric((int) (long) entry.number(++i, 0, 0xffffffffL, 0));
                case "table" -> {
                    var table = TABLES.getOrDefault(entry.word(++i), entry.word(i));
                    if (!table.matches("[1-9]\\d{0,8}") || table.equals("255")) {
                        return Optional
                                .of("FCI needs the number of the routing table, and does not change the local table");
                    }
                    route.setTable(Integer.parseInt(table));
                }
                case "scope", "proto", "protocol" -> {
                    entry.word(++i);
                    entry.report(CHANGED, "FCI chooses the route's " + word);
                }
                case "no_track" -> entry.report(CHANGED, "the route is added without 'no_track'");
                default -> {
                    if (word.matches("[a-z_]+")) {
                        return Optional.of("FCI has no routes with '" + word + "'");
                    }
                    route.setDestination(address(i).length() == 0 ? "default" : address(i).network().toString());
                }
            }
        }
        return route.getDestination().isEmpty() ? Optional.of("the route has no destination") : Optional.empty();
    }

    private AddressPrefix address(int index) {
        var address = AddressPrefix.of(entry, index);
        v4.add(address.v4());
        return address;
    }

    private Optional<String> attach(List<VirtualAddressMapper.Mapped> addresses, Predicate<String> claim) {
        var carrier = addresses.stream().filter(each -> !v4.contains(!each.prefix().v4()))
                .filter(each -> source.map(each.prefix().ip()::equals).orElse(true))
                .max(Comparator.comparing(this::onSameLink));
        if (carrier.isEmpty()) {
            return Optional.of(source.isPresent()
                    ? "the route's source is not a virtual IP of the group"
                    : "the group has no virtual IP of the route's family");
        }
        var spec = carrier.get().spec();
        if (spec.getRoutesCount() == MAX_ROUTES) {
            return Optional.of("an address takes at most " + MAX_ROUTES + " routes");
        }
        if (!claim.test(carrier.get().prefix().v4() + " " + route.getDestination() + " "
                + (route.hasTable() ? route.getTable() : TABLES.get("main")) + " " + route.getMetric())) {
            return Optional.of("another route has the same destination, table and metric");
        }
        if (route.getInterface().isEmpty() && !onSameLink(carrier.get())) {
            entry.report(CHANGED,
                    "assumed to use the interface of " + spec.getAddress() + "; set the route's interface otherwise");
        }
        spec.addRoutes(route.setSource(source.isPresent()));
        return Optional.empty();
    }

    private boolean onSameLink(VirtualAddressMapper.Mapped address) {
        return route.getInterface().isEmpty()
                ? gateway.filter(address.prefix().network()::contains).isPresent()
                : route.getInterface().equals(address.spec().getInterface());
    }
}
