package io.fci.api.codec;

import io.fci.core.explain.CopySummary;
import io.fci.core.explain.CopyView;
import io.fci.core.placement.RollingUpdate;
import io.fci.core.replication.CopyLag;
import io.fci.core.state.ChildGroups;
import io.fci.core.state.Group;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.core.status.CopySettings;
import io.fci.v1.GroupStatus;
import java.util.Map;

/// The copies of a group, as the API shows them.
public final class CopyWriter {
    private CopyWriter() {}

    static void status(State state, Group group, GroupStatus.Builder status) {
        for (var copy : CopyView.of(state, group)) {
            status.addCopiesBuilder().setNode(ApiNames.of(copy.node())).setInSync(copy.inSync())
                    .setDetail(copy.detail())
                    .setEpoch(ChildGroups.on(state, group, copy.node()).flatMap(Group::owner)
                            .map(owner -> owner.epoch()).orElse(0L))
                    .addAllPendingRestart(CopySettings.pendingRestart(state, group, copy.node()))
                    .setSettings(io.fci.v1.CopyStatus.Settings.valueOf("SETTINGS_"
                            + CopySettings.of(state, group, copy.node()).map(Enum::name).orElse("UNSPECIFIED")))
                    .setState(io.fci.v1.CopyStatus.State.valueOf("STATE_" + copy.condition().name()))
                    .setRole(switch (copy.role()) {
                        case NONE -> io.fci.v1.CopyStatus.Role.ROLE_UNSPECIFIED;
                        case PRIMARY -> io.fci.v1.CopyStatus.Role.ROLE_PRIMARY;
                        case STANDBY -> io.fci.v1.CopyStatus.Role.ROLE_STANDBY;
                    });
        }
        RollingUpdate.unfinished(state, group).map(OperationWriter::write).ifPresent(status::setUnfinishedRollout);
        CopySummary.of(state, group).ifPresent(status::setCopySummary);
    }

    public static io.fci.v1.Group withLags(io.fci.v1.Group group, Map<NodeName, CopyLag> lags) {
        if (lags.isEmpty()) {
            return group;
        }
        var message = group.toBuilder();
        lags.forEach((node, lag) -> message.getStatusBuilder().getCopiesBuilderList().stream()
                .filter(copy -> copy.getNode().equals(ApiNames.of(node)))
                .forEach(copy -> copy.setFlushLagBytes(lag.flushBytes()).setReplayLagBytes(lag.replayBytes())));
        return message.build();
    }
}
