package io.fci.guard.host;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;

/// Decides whether a step may change the machine, and runs it at once if so.
public interface Authorizer {
    /// One change to the machine. It must not wait for anything before it makes that change.
    interface Step {
        void run() throws IOException, RefusedException;
    }

    /// A [Step] with a result.
    interface Call<T> {
        T run() throws IOException, RefusedException;
    }

    void perform(Step step) throws IOException, RefusedException;

    default <T> T call(Call<T> step) throws IOException, RefusedException {
        var result = new AtomicReference<T>();
        perform(() -> result.set(step.run()));
        return result.get();
    }

    /// For steps that follow after the request was answered, such as repeated announcements.
    default Authorizer afterAnswer() {
        return this;
    }
}
