package io.fci.sim;

import io.fci.core.reconcile.Orders.EpochKey;
import io.fci.core.state.FileSystem;
import io.fci.core.state.ResourceName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What programs did to one machine that no kill ends: a mount, a unit's drop-in, the daemon of an OCF agent outside
/// its cgroup. Only a stop command or a crash removes it.
public final class LastingEffects {
    enum StopFault {
        NONE, FAILS, HANGS
    }

    public static final class Lasting {
        public final EpochKey of;
        final ResourceName resource;
        final boolean mount;
        StopFault fault = StopFault.NONE;
        /// Its record was damaged, so no guard can be expected to stop it.
        public boolean orphaned;
        /// When it appeared, or a stop command for it last started or exited.
        public long touched;

        private Lasting(Kernel.Process by, long now) {
            this.of = by.of;
            this.resource = by.resource;
            this.mount = by.program instanceof FileSystem;
            this.touched = now;
        }

        @Override
        public String toString() {
            return resource + " of " + of;
        }
    }

    private final MachineClock clock;
    private final List<Lasting> all = new ArrayList<>();

    LastingEffects(MachineClock clock) {
        this.clock = clock;
    }

    void add(Kernel.Process by) {
        if (find(by.of, by.resource).isEmpty()) {
            all.add(new Lasting(by, clock.now()));
        }
    }

    /// The oldest first.
    public List<Lasting> all() {
        return List.copyOf(all);
    }

    public Optional<Lasting> find(EpochKey of, ResourceName resource) {
        return all.stream().filter(each -> each.of.equals(of) && each.resource.equals(resource)).findFirst();
    }

    /// Those of the same ownership that appeared later, and so may depend on it.
    public List<Lasting> above(Lasting effect) {
        return all.stream().dropWhile(each -> each != effect).skip(1).filter(each -> each.of.equals(effect.of))
                .toList();
    }

    /// A stop command exits. A mount is busy while a later resource of its group is active.
    boolean stop(Lasting effect) {
        effect.touched = clock.now();
        return effect.fault == StopFault.NONE && (!effect.mount || above(effect).isEmpty()) && all.remove(effect);
    }

    void remove(Lasting effect) {
        all.remove(effect);
    }

    void clear() {
        all.clear();
    }
}
