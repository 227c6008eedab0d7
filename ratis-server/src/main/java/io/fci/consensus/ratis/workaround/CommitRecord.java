package io.fci.consensus.ratis.workaround;

import java.io.IOException;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;

/// Writes into the log, while this node leads, how far it is committed: a node that starts and finds no majority applies that much, and
/// can say what was. Nothing rests on it, since the next leader commits all of it again. Called by one thread.
public final class CommitRecord implements Runnable {
    public static final long EVERY_MILLIS = 250;

    private final RaftServer server;
    private final RaftGroupId group;
    private final LongSupplier applied;
    private final Campaigns campaigns;
    private long recorded = -1;
    private boolean waited;

    /// @param applied index of the last applied entry that carried proposals, so that one record never asks for the next
    public CommitRecord(RaftServer server, RaftGroupId group, LongSupplier applied, Campaigns campaigns) {
        this.campaigns = campaigns;
        this.server = server;
        this.group = group;
        this.applied = applied;
    }

    @Override
    public void run() {
        long index = applied.getAsLong();
        if (index == recorded) {
            waited = false;
            return;
        }
        // An order is followed by reports for which clients wait, so the record of it comes a turn later.
        if (!waited) {
            waited = true;
            return;
        }
        final RaftServer.Division division;
        try {
            division = server.getDivision(group);
        } catch (IOException e) {
            // The replica is dead, which its watch sees too.
            return;
        }
        var info = division.getInfo();
        if (!info.isLeader()) {
            return;
        }
        // Ratis appends, and changes its role and its term, under this lock.
        synchronized (division) {
            // Whoever is handed the leadership would get no votes from those who have one entry more.
            if (info.isAlive() && info.isLeaderReady() && !campaigns.handsOver()) {
                division.getRaftLog().appendMetadata(info.getCurrentTerm(), index);
                recorded = index;
            }
        }
    }
}
