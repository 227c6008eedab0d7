package io.fci.consensus.ratis.support;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends the process, once, unless it is ending anyway. A replica that cannot go on must not look like one that can.
public final class Fatal {
    private static final Logger LOG = LoggerFactory.getLogger(Fatal.class);

    /// Why the replica ended, in one sentence that names the thing and the way out; it has no trace.
    public static final class Ended extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Ended(String sentence) {
            super(sentence, null, false, false);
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
        if (done.compareAndSet(false, true)) {
            hook.accept(new Ended(why));
        }
    }

    /// From now on, whatever ends has been told to.
    public void closing() {
        done.set(true);
    }
}
