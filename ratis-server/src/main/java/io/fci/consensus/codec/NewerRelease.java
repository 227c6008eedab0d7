package io.fci.consensus.codec;

import io.fci.core.state.Feature;

/// What is recorded follows rules that this program does not know. Going on would compute another state than the other nodes.
public final class NewerRelease extends CodecException {
    private static final long serialVersionUID = 1L;

    private NewerRelease(int level) {
        super("this log needs a newer release: the cluster is at feature level " + level + ", and this program knows "
                + Feature.NEWEST + "; install the release that the other nodes run");
    }

    /// @return the level, if its rules are known here
    public static int require(int level) {
        if (level > Feature.NEWEST) {
            throw new NewerRelease(level);
        }
        return level;
    }
}
