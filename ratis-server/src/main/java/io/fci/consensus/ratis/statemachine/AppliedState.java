package io.fci.consensus.ratis.statemachine;

import io.fci.consensus.Change;
import io.fci.consensus.Journal.Subscriber;
import io.fci.consensus.Journal.Subscription;
import io.fci.core.command.Applied;
import io.fci.core.state.State;
import java.util.ArrayList;
import java.util.List;

/// The present state and who follows it. Changes come from the applying thread alone; reads and subscriptions from any.
/// The lock is held during the calls, so that a new subscriber's first change is the one before its second.
public final class AppliedState {
    private final List<Subscriber> subscribers = new ArrayList<>();
    private volatile State state = State.EMPTY;

    public State state() {
        return state;
    }

    void advance(Applied applied) {
        publish(applied.state(), new Change.Advanced(state, applied));
    }

    void restore(State after) {
        publish(after, new Change.Restored(after));
    }

    public synchronized Subscription follow(Subscriber subscriber) {
        subscriber.changed(new Change.Restored(state));
        subscribers.add(subscriber);
        return () -> unfollow(subscriber);
    }

    private synchronized void unfollow(Subscriber subscriber) {
        subscribers.remove(subscriber);
    }

    private synchronized void publish(State after, Change change) {
        state = after;
        // A copy, because a subscriber may end its own subscription.
        for (var subscriber : List.copyOf(subscribers)) {
            subscriber.changed(change);
        }
    }
}
