package io.fci.acceptance.servers;

import io.fci.acceptance.DebianMachines;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Samples all machines continuously and records each footprint that two of them have at once. It can miss an overlap
/// that is shorter than the pause between two samples.
public final class Observer implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(40);

    private final DebianMachines machines;
    private final List<Footprint> watched;
    private final Map<String, Overlap> overlaps = new HashMap<>();
    private final Poller poller;

    public record Overlap(String of, List<String> nodes, LocalTime from, LocalTime until) {
        private Overlap extend(Overlap later) {
            return new Overlap(of, later.nodes.size() > nodes.size() ? later.nodes : nodes, from, later.until);
        }
    }

    public Observer(DebianMachines machines, List<Footprint> watched) {
        this.machines = machines;
        this.watched = watched;
        poller = new Poller(PAUSE, this::sample);
    }

    /// The machines that have it now. A frozen process does not count.
    public List<String> nodesWith(Footprint footprint) {
        return nodesWith(footprint, views());
    }

    private static List<String> nodesWith(Footprint footprint, List<KernelView> views) {
        return views.stream().filter(footprint.isPresent()).map(KernelView::node).toList();
    }

    /// The names of those footprints that the machine has now, frozen processes included.
    List<String> presentOn(String node, List<Footprint> footprints) {
        var view = new KernelView(machines, node, true);
        return footprints.stream().filter(each -> each.isPresent().test(view)).map(Footprint::name).toList();
    }

    /// Returns the recorded overlaps of these footprints and forgets them.
    public synchronized List<Overlap> takeOverlaps(List<Footprint> footprints) {
        poller.check();
        sample();
        return footprints.stream().map(Footprint::name).filter(overlaps::containsKey).map(overlaps::remove).toList();
    }

    private synchronized void sample() {
        var views = views();
        for (var footprint : watched) {
            var nodes = new ArrayList<>(nodesWith(footprint, views));
            if (nodes.size() > 1) {
                // The machines are read one after the other, so a handover in between looks like an overlap once.
                nodes.retainAll(nodesWith(footprint));
            }
            if (nodes.size() > 1) {
                var now = LocalTime.now(ZoneOffset.UTC);
                overlaps.merge(footprint.name(), new Overlap(footprint.name(), nodes, now, now), Overlap::extend);
            }
        }
    }

    private List<KernelView> views() {
        return machines.nodes().stream().map(node -> new KernelView(machines, node, false)).toList();
    }

    @Override
    public void close() {
        poller.close();
    }
}
