package io.fci.sim;

import java.util.List;

/// Where the replicated group of a run has its copies. The cluster always has three voters.
enum CopyLayout {
    THREE_HOSTS,
    TWO_OF_THREE_HOSTS,
    /// The witness joins two founders.
    TWO_HOSTS_AND_A_WITNESS;

    static CopyLayout of(Dice dice) {
        return dice.oneIn(3) ? dice.pick(List.of(TWO_OF_THREE_HOSTS, TWO_HOSTS_AND_A_WITNESS)) : THREE_HOSTS;
    }

    int copies() {
        return this == THREE_HOSTS ? 3 : 2;
    }

    int founders() {
        return this == TWO_HOSTS_AND_A_WITNESS ? 2 : 3;
    }
}
