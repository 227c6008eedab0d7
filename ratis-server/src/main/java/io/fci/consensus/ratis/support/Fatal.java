package io.fci.consensus.ratis.support;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends the process, once, unless it is ending anyway. A replica that cannot go on must not look like one that can.
public final class Fatal {
    private static final Logger LOG = LoggerFactory.getLogger(Fatal.class);

    /// What ended the replica. It decides what becomes of this node's groups.
    public enum Kind {
        REPLICA_FAILED,
        DISK_STALLED,
        DISK_FULL,
        DISK_FAILED,
        /// The node was removed, or a recovery left it behind: the cluster may run its groups without asking it.
        REMOVED
    }

    /// Why the replica ended, in one sentence that names the thing and the way out; it has no trace.
    public static final class Ended extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final Kind kind;

        Ended(Kind kind, String sentence) {
            super(sentence, null, false, false);
            this.kind = kind;
        }

        public Kind kind() {
            return kind;
        }
    }

    private final Consumer<Throwable> hook;
    private final AtomicBoolean done = new AtomicBoolean();

    public Fatal(Consumer<Throwable> hook) {
        this.hook = hook;
    }

    public void because(Throwable cause) {
        if (done.compareAndSet(false, true)) {
            LOG.error("The Raft replica cannot continue: error={}", cause.getMessage(), cause);
            hook.accept(cause);
        }
    }

    /// A sentence that says all there is: whoever is told logs it, and where in the program it was found is of no use.
    public void because(String why) {
        because(Kind.REPLICA_FAILED, why);
    }

    public void because(Kind kind, String why) {
        if (done.compareAndSet(false, true)) {
            hook.accept(new Ended(kind, why));
        }
    }

    /// From now on, whatever ends has been told to.
    public void closing() {
        done.set(true);
    }
}
