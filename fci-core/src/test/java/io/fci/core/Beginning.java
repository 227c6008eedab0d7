package io.fci.core;

import io.fci.core.state.Feature;
import io.fci.core.state.State;

/// What tests begin with: nothing, under the newest rules, as a new cluster has them after its first moments. With
/// `-Dfci.level=1`, under those of the first release.
public final class Beginning {
    public static final int LEVEL = Integer.getInteger("fci.level", Feature.NEWEST);
    public static final State STATE = State.EMPTY.atLevel(LEVEL);

    private Beginning() {}
}
