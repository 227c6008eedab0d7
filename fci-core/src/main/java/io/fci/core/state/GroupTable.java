package io.fci.core.state;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The groups of a cluster by name, and by what rules ask of all of them. Each group that is placed, created or shown has such
/// questions: without an index the loss of a node would cost the square of the number of groups.
public final class GroupTable extends IndexedMap<GroupName, Group> {
    private final SortedMap<Key, SortedSet<Rank>> index;
    private final Trail trail;
    private final Usage usage;

    private record Usage(Footprint stored, long releasedHeapBytes) {
        Usage replace(Footprint removed, Footprint added) {
            return new Usage(stored.minus(removed).plus(added), releasedHeapBytes + removed.heapBytes());
        }
    }

    private enum By {
        OWNER, DESTINATION, LOST_OWNER, WITHOUT_ROOM, APART, ADDRESS, NETWORK_NAME, STORAGE_OR_UNIT,
        /// For `placement.requires` and routes.
        REQUIRED_GROUP, UNMET_REQUIREMENTS, ROUTING_CLAIM,
        /// By claim; the empty key lists every group that has one.
        RESERVATION,
        /// The empty key lists the groups that have [ChildGroups]; a node's name, the children that it owns.
        PARENT,
        /// One key; the longest limit comes first.
        SUSPEND_LIMIT
    }

    private record Key(By by, String value) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            return by != other.by ? by.compareTo(other.by) : value.compareTo(other.value);
        }
    }

    private record Rank(int priority, GroupName name) implements Comparable<Rank> {
        static Rank of(Key key, Group group) {
            if (key.by() == By.SUSPEND_LIMIT) {
                return new Rank(Math.clamp(group.spec().suspendLimitMillis().orElseThrow(), 0, Integer.MAX_VALUE),
                        group.name());
            }
            return new Rank(key.by() == By.OWNER ? group.spec().priority() : 0, group.name());
        }

        @Override
        public int compareTo(Rank other) {
            return priority != other.priority ? Integer.compare(other.priority, priority) : name.compareTo(other.name);
        }
    }

    private GroupTable(SortedMap<GroupName, Group> entries, SortedMap<Key, SortedSet<Rank>> index, Trail trail,
            Usage usage) {
        super(entries);
        this.trail = trail;
        this.index = index;
        this.usage = usage;
    }

    public static GroupTable of(SortedMap<GroupName, Group> groups) {
        if (groups instanceof GroupTable table) {
            return table;
        }
        var index = Sorted.<Key, SortedSet<Rank>>empty();
        var stored = Footprint.ZERO;
        for (var group : groups.values()) {
            stored = stored.plus(Footprint.of(group));
            index = add(index, group, keys(group, true));
        }
        return new GroupTable(groups, index, new Trail(), new Usage(stored, 0));
    }

    public GroupTable with(Group group) {
        return new GroupTable(Sorted.with(entries, group.name(), group), indexWith(group), trail.then(group.name()),
                usageWith(group));
    }

    private Usage usageWith(Group group) {
        var before = get(group.name());
        if (before == null) {
            return usage.replace(Footprint.ZERO, Footprint.of(group));
        }
        return Footprint.isShared(before, group) ? usage : usage.replace(Footprint.of(before), Footprint.of(group));
    }

    /// Of all groups together.
    public Footprint footprint() {
        return usage.stored();
    }

    /// Estimates how much replaced or deleted configuration a reference to `ancestor` keeps on the heap.
    public long heapBytesReleasedSince(GroupTable ancestor) {
        return Math.max(0, usage.releasedHeapBytes() - ancestor.usage.releasedHeapBytes());
    }

    private SortedMap<Key, SortedSet<Rank>> indexWith(Group group) {
        var before = get(group.name());
        if (before == null) {
            return add(index, group, keys(group, true));
        }
        boolean respecified = before.spec() != group.spec() && !before.spec().equals(group.spec())
                || !before.former().equals(group.former());
        if (!respecified && before.ownership() == group.ownership() && before.desired() == group.desired()
                && before.requirements().equals(group.requirements())
                && before.reservations().equals(group.reservations())) {
            return index;
        }
        return add(drop(index, before, keys(before, respecified)), group, keys(group, respecified));
    }

    public GroupTable without(GroupName name) {
        var before = get(name);
        return before == null
                ? this
                : new GroupTable(Sorted.without(entries, name), drop(index, before, keys(before, true)),
                        trail.then(name), usage.replace(Footprint.of(before), Footprint.ZERO));
    }

    /// By priority, highest first, then by name. All other answers are by name.
    public Stream<Group> ownedBy(NodeName node) {
        return find(By.OWNER, node.value());
    }

    public int countOwnedBy(NodeName node) {
        return ranks(By.OWNER, node.value()).size();
    }

    /// Without children, which cannot fail over.
    public int countMovableOn(NodeName node) {
        return countOwnedBy(node) - ranks(By.PARENT, node.value()).size();
    }

    /// The groups that have [ChildGroups].
    public Stream<Group> parents() {
        return find(By.PARENT, "");
    }

    public boolean anyParents() {
        return !ranks(By.PARENT, "").isEmpty();
    }

    /// The groups that users have defined, by name.
    public Stream<Group> withoutChildren() {
        return values().stream().filter(group -> !group.name().isChild());
    }

    /// How many will be there when what is under way is over.
    public int countBoundFor(NodeName node) {
        return ranks(By.DESTINATION, node.value()).size();
    }

    /// Those that wait for proof about a life of the node.
    public Stream<Group> awaiting(NodeName node) {
        return find(By.LOST_OWNER, node.value());
    }

    /// Whether one that is kept apart from others would start if a node had room for it.
    public boolean anyWaitsForRoom() {
        return !ranks(By.WITHOUT_ROOM, "").isEmpty();
    }

    /// The groups that start only while this one is online.
    public Stream<Group> requiring(GroupName name) {
        return find(By.REQUIRED_GROUP, name.value());
    }

    /// The groups with requirements that wait for a node, or whose owner has reported a failure; and all
    /// groups with a deferred start.
    public Stream<Group> withUnmetRequirements() {
        return find(By.UNMET_REQUIREMENTS, "");
    }

    /// Those of [#withUnmetRequirements] that this anti-affinity key may keep from a node.
    public Stream<Group> withUnmetRequirementsApartBy(String key) {
        return find(By.UNMET_REQUIREMENTS, key);
    }

    /// By one of [AddressRouting#claims], in what is specified or in what still runs.
    public Stream<Group> withRoutingClaim(String claim) {
        return find(By.ROUTING_CLAIM, claim);
    }

    /// Of the groups that have their own, in milliseconds; 0 if none has.
    long longestSuspendLimit() {
        var ranks = ranks(By.SUSPEND_LIMIT, "");
        return ranks.isEmpty() ? 0 : ranks.first().priority();
    }

    public boolean anyReservations() {
        return !ranks(By.RESERVATION, "").isEmpty();
    }

    public Stream<Group> withReservations() {
        return find(By.RESERVATION, "");
    }

    /// The groups that have a [Reservation] for it.
    public Stream<Group> reserving(String claim) {
        return find(By.RESERVATION, address(claim));
    }

    /// The groups that have one of these [Claims].
    public Stream<Group> claiming(String claim) {
        if (Claims.isAddress(claim)) {
            return withAddress(claim);
        }
        return Claims.isRouting(claim)
                ? withRoutingClaim(claim)
                : withStorageOrUnit().filter(group -> group.inEffect().resources().stream()
                        .anyMatch(resource -> Claims.storageOrUnit(resource.kind()).filter(claim::equals).isPresent()));
    }

    public Stream<Group> keptApartBy(String key) {
        return find(By.APART, key);
    }

    /// In what is specified or in what still runs, and however the address is written.
    public Stream<Group> withAddress(String literal) {
        return find(By.ADDRESS, address(literal));
    }

    /// In what is specified or in what still runs; also as an alias.
    public Stream<Group> withNetworkName(String fqdn) {
        return find(By.NETWORK_NAME, backwards(fqdn));
    }

    /// In what is specified or in what still runs.
    public Stream<Group> withStorageOrUnit() {
        return find(By.STORAGE_OR_UNIT, "");
    }

    /// Those with a name below that one, in any order and perhaps more than once.
    public Stream<Group> withNetworkNameBelow(String domain) {
        var key = backwards(domain);
        // The slash is the character after the dot.
        return index.subMap(new Key(By.NETWORK_NAME, key + "."), new Key(By.NETWORK_NAME, key + "/")).values().stream()
                .flatMap(SortedSet::stream).map(rank -> entries.get(rank.name()));
    }

    /// So that the names of a domain are neighbours.
    private static String backwards(String fqdn) {
        return new StringBuilder(fqdn).reverse().toString();
    }

    /// Those that came, went or were touched, by name. A group that nobody touched is the same object in both.
    public List<GroupName> changedSince(GroupTable earlier) {
        if (earlier == this) {
            return List.of();
        }
        return trail.since(earlier.trail).orElseGet(() -> {
            var all = new TreeSet<>(keySet());
            all.addAll(earlier.keySet());
            return all;
        }).stream().filter(name -> get(name) != earlier.get(name)).toList();
    }

    private Stream<Group> find(By by, String value) {
        return ranks(by, value).stream().map(rank -> entries.get(rank.name()));
    }

    private SortedSet<Rank> ranks(By by, String value) {
        return index.getOrDefault(new Key(by, value), Sorted.emptySet());
    }

    /// @param specified also those that follow from its specification alone
    private static List<Key> keys(Group group, boolean specified) {
        var keys = new ArrayList<Key>();
        group.owner().ifPresent(owner -> keys.add(new Key(By.OWNER, owner.node().value())));
        group.owner().filter(_ -> group.name().isChild()).ifPresent(owner -> keys.add(new Key(By.PARENT, owner.node()
                .value())));
        group.destination().ifPresent(node -> keys.add(new Key(By.DESTINATION, node.value())));
        group.waiting().ifPresent(
                waiting -> waiting.nodes().forEach(node -> keys.add(new Key(By.LOST_OWNER, node.value()))));
        for (var reservation : group.reservations()) {
            keys.add(new Key(By.RESERVATION, ""));
            keys.add(new Key(By.RESERVATION, address(reservation.claim())));
        }
        if (waitsForRoom(group)) {
            keys.add(new Key(By.WITHOUT_ROOM, ""));
        }
        if (hasUnmetRequirements(group)) {
            keys.add(new Key(By.UNMET_REQUIREMENTS, ""));
            if (!group.spec().apart().soft()) {
                group.spec().apart().keys().forEach(key -> keys.add(new Key(By.UNMET_REQUIREMENTS, key)));
            }
        }
        if (specified) {
            if (group.spec().hasChildren()) {
                keys.add(new Key(By.PARENT, ""));
            }
            group.spec().suspendLimitMillis().ifPresent(_ -> keys.add(new Key(By.SUSPEND_LIMIT, "")));
            group.spec().requiredGroups().forEach(name -> keys.add(new Key(By.REQUIRED_GROUP, name.value())));
            group.spec().apart().keys().forEach(key -> keys.add(new Key(By.APART, key)));
            for (var spec : group.former().isEmpty()
                    ? List.of(group.spec())
                    : List.of(group.spec(), group.inEffect())) {
                AddressRouting.claims(spec).forEach(claim -> keys.add(new Key(By.ROUTING_CLAIM, claim)));
                spec.ips().forEach(ip -> keys.add(new Key(By.ADDRESS, address(ip))));
                if (spec.resources().stream().map(ResourceSpec::kind)
                        .anyMatch(kind -> Claims.storageOrUnit(kind).isPresent())) {
                    keys.add(new Key(By.STORAGE_OR_UNIT, ""));
                }
                spec.networkName()
                        .ifPresent(name -> name.names()
                                .forEach(fqdn -> keys.add(new Key(By.NETWORK_NAME, backwards(fqdn)))));
            }
        }
        return keys;
    }

    private static boolean hasUnmetRequirements(Group group) {
        if (group.deferredStart().isPresent()) {
            return true;
        }
        return !group.spec().requires().isEmpty() && group.desired() == Group.Desired.ONLINE
                && group.owner().filter(owner -> group.requirements().resultsOf(owner.node()).values().stream()
                        .allMatch(RequirementResult::passing)).isEmpty();
    }

    private static boolean waitsForRoom(Group group) {
        return group.desired() == Group.Desired.ONLINE && group.ownership() instanceof Ownership.Unowned
                && group.spec().startsByItself() && !group.spec().apart().keys().isEmpty()
                && !group.spec().resources().isEmpty();
    }

    private static String address(String text) {
        return Networks.isLiteral(text) ? HexFormat.of().formatHex(Networks.bytes(text)) : text;
    }

    private static SortedMap<Key, SortedSet<Rank>> add(SortedMap<Key, SortedSet<Rank>> index, Group group,
            List<Key> keys) {
        var next = index;
        for (var key : keys) {
            next = Sorted.with(next, key, Sorted.with(next.getOrDefault(key, Sorted.emptySet()), Rank.of(key, group)));
        }
        return next;
    }

    private static SortedMap<Key, SortedSet<Rank>> drop(SortedMap<Key, SortedSet<Rank>> index, Group group,
            List<Key> keys) {
        var next = index;
        for (var key : keys) {
            var left = Sorted.without(next.getOrDefault(key, Sorted.emptySet()), Rank.of(key, group));
            next = left.isEmpty() ? Sorted.without(next, key) : Sorted.with(next, key, left);
        }
        return next;
    }
}
