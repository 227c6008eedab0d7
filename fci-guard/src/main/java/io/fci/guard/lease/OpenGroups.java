package io.fci.guard.lease;

import io.fci.guard.protocol.Claim;
import java.util.List;
import java.util.Map;

/// The lease thread's view of the executor. No method blocks.
public interface OpenGroups {
    /// A node that suspends nothing, so that every expiry is final.
    OpenGroups NONE = new OpenGroups() {
        @Override
        public List<OpenGroup> list() {
            return List.of();
        }

        @Override
        public boolean supportsSuspension() {
            return false;
        }
    };

    /// In a repeatable order. A group stays listed until its stop is verified and its epoch closed.
    List<OpenGroup> list();

    /// The size of [#list], or slightly more. Called for every renewal.
    default int count() {
        return list().size();
    }

    /// The groups that have so many threads that their freeze needs a head start, with the last count. Called for every
    /// renewal.
    default Map<Claim, Integer> largeGroups() {
        return Map.of();
    }

    /// False on a node that can suspend no group, because it has a watchdog or lacks a freezer.
    boolean supportsSuspension();
}
