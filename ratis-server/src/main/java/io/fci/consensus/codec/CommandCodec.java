package io.fci.consensus.codec;

import io.fci.core.command.Command;
import io.fci.core.state.GroupName;
import io.fci.proto.journal.EntryProto;
import java.util.TreeSet;

/// Commands, as entries hold them: a line for each, that names the codec of its family.
final class CommandCodec {
    private CommandCodec() {}

    static EntryProto.Command encode(Command command) {
        var out = EntryProto.Command.newBuilder();
        switch (command) {
            case Command.Barrier() -> out.setBarrier(EntryProto.Barrier.getDefaultInstance());
            case Command.RecordRefusal(var refusal) -> out.setRecordRefusal(ReceiptCodec.encode(refusal));
            case Command.TimePassed(var windows) -> out.setTimePassed(EntryProto.TimePassed.newBuilder()
                    .addAllWindows(windows.stream().map(GroupName::value).toList()));
            case Command.RaiseLevel(var level) -> out.setRaiseLevel(EntryProto.RaiseLevel.newBuilder().setLevel(level));

            case Command.CreateGroup c -> out.setCreateGroup(GroupCommandCodec.encode(c));
            case Command.UpdateGroup c -> out.setUpdateGroup(GroupCommandCodec.encode(c));
            case Command.DeleteGroup c -> out.setDeleteGroup(GroupCommandCodec.encode(c));
            case Command.RenameGroup c -> out.setRenameGroup(GroupCommandCodec.encode(c));
            case Command.BringOnline c -> out.setBringOnline(GroupCommandCodec.encode(c));
            case Command.TakeOffline c -> out.setTakeOffline(GroupCommandCodec.encode(c));
            case Command.MoveGroup c -> out.setMoveGroup(GroupCommandCodec.encode(c));
            case Command.ActOnResource c -> out.setActOnResource(GroupCommandCodec.encode(c));
            case Command.ClearFailures c -> out.setClearFailures(GroupCommandCodec.encode(c));

            case Command.ChangeAccess c -> out.setChangeAccess(AccessCodec.encode(c));
            case Command.OfNotifications c -> out.setChangeNotifications(NotificationCodec.encode(c));

            case Command.OfMembership c -> MembershipCommandCodec.encode(c, out);
            case Command.Maintain c -> out.setMaintain(HoldCodec.encode(c));
            case Command.LockResource c -> out.setLockResource(HoldCodec.encode(c));

            case Command.ClusterInit c -> out.setClusterInit(NodeCommandCodec.encode(c));
            case Command.RemoveNode c -> out.setRemoveNode(NodeCommandCodec.encode(c));
            case Command.GuardUp c -> out.setGuardUp(NodeCommandCodec.encode(c));
            case Command.ReportGuard c -> out.setReportGuard(NodeCommandCodec.encode(c));
            case Command.ReportConcerns c -> out.setReportConcerns(NodeCommandCodec.encode(c));
            case Command.ReportNetworks c -> out.setReportNetworks(NodeCommandCodec.encode(c));
            case Command.ReportProbes c -> out.setReportProbes(ProbeCodec.encode(c));
            case Command.ReportRequirements c -> out.setReportRequirements(RequirementCodec.encode(c));
            case Command.ReportLacks c -> out.setReportLacks(LackCodec.encode(c));
            case Command.NodeLost c -> out.setNodeLost(NodeCommandCodec.encode(c));

            case Command.DrainNode c -> out.setDrainNode(PauseStateCodec.encode(c));
            case Command.ResumeNode c -> out.setResumeNode(PauseStateCodec.encode(c));

            case Command.ConfigureFencing c -> out.setConfigureFencing(FencingCommandCodec.encode(c));
            case Command.FenceNode c -> out.setFenceNode(FencingCommandCodec.encode(c));
            case Command.FenceFailed c -> out.setFenceFailed(FencingCommandCodec.encode(c));
            case Command.FenceTested c -> out.setFenceTested(FencingCommandCodec.encode(c));
            case Command.ConfirmDown c -> out.setConfirmDown(FencingCommandCodec.encode(c));

            case Command.ChangeSettings c -> out.setChangeSettings(SettingsCodec.encode(c.values()));
            case Command.OfInterruptions c -> SuspensionCodec.encode(c, out);

            case Command.OfCopies c -> out.setChangeCopies(ReplicationCodec.encode(c));
            case Command.Released c -> out.setReleased(ReportCodec.encode(c));
            case Command.ReportResource c -> out.setReportResource(ReportCodec.encode(c));
        }
        return out.build();
    }

    static Command decode(EntryProto.Command in, At at) {
        at.known(in);
        return switch (in.getCommandCase()) {
            case BARRIER -> {
                at.in("barrier").known(in.getBarrier());
                yield new Command.Barrier();
            }
            case RECORD_REFUSAL ->
                new Command.RecordRefusal(ReceiptCodec.refusal(in.getRecordRefusal(), at.in("record_refusal")));
            case TIME_PASSED -> {
                at.in("time_passed").known(in.getTimePassed());
                yield new Command.TimePassed(new TreeSet<>(at.in("time_passed").list("windows",
                        in.getTimePassed().getWindowsList(), SpecCodec.GROUP)));
            }
            case RAISE_LEVEL -> {
                at.in("raise_level").known(in.getRaiseLevel());
                yield new Command.RaiseLevel(NewerRelease.require(in.getRaiseLevel().getLevel()));
            }

            case CREATE_GROUP -> GroupCommandCodec.decode(in.getCreateGroup(), at.in("create_group"));
            case UPDATE_GROUP -> GroupCommandCodec.decode(in.getUpdateGroup(), at.in("update_group"));
            case DELETE_GROUP -> GroupCommandCodec.decode(in.getDeleteGroup(), at.in("delete_group"));
            case RENAME_GROUP -> GroupCommandCodec.decode(in.getRenameGroup(), at.in("rename_group"));
            case BRING_ONLINE -> GroupCommandCodec.decode(in.getBringOnline(), at.in("bring_online"));
            case TAKE_OFFLINE -> GroupCommandCodec.decode(in.getTakeOffline(), at.in("take_offline"));
            case MOVE_GROUP -> GroupCommandCodec.decode(in.getMoveGroup(), at.in("move_group"));
            case ACT_ON_RESOURCE -> GroupCommandCodec.decode(in.getActOnResource(), at.in("act_on_resource"));
            case CLEAR_FAILURES -> GroupCommandCodec.decode(in.getClearFailures(), at.in("clear_failures"));

            case CHANGE_ACCESS -> AccessCodec.decode(in.getChangeAccess(), at.in("change_access"));
            case CHANGE_NOTIFICATIONS ->
                NotificationCodec.decode(in.getChangeNotifications(), at.in("change_notifications"));

            case ENROL_NODE -> MembershipCommandCodec.decode(in.getEnrolNode(), at.in("enrol_node"));
            case CREATE_JOIN_TOKEN ->
                MembershipCommandCodec.decode(in.getCreateJoinToken(), at.in("create_join_token"));
            case REVOKE_JOIN_TOKENS ->
                MembershipCommandCodec.decode(in.getRevokeJoinTokens(), at.in("revoke_join_tokens"));
            case JOIN_NODE -> MembershipCommandCodec.decode(in.getJoinNode(), at.in("join_node"));
            case CHANGE_VOTERS -> MembershipCommandCodec.decode(in.getChangeVoters(), at.in("change_voters"));
            case CANCEL_VOTER_CHANGE ->
                MembershipCommandCodec.decode(in.getCancelVoterChange(), at.in("cancel_voter_change"));
            case ABANDON_VOTER_CHANGE ->
                MembershipCommandCodec.decode(in.getAbandonVoterChange(), at.in("abandon_voter_change"));
            case SET_VOTERS -> MembershipCommandCodec.decode(in.getSetVoters(), at.in("set_voters"));
            case COUNTS -> MembershipCommandCodec.decode(in.getCounts(), at.in("counts"));
            case RAFT_FOLLOWS -> MembershipCommandCodec.decode(in.getRaftFollows(), at.in("raft_follows"));
            case REVOKE_LEASE -> MembershipCommandCodec.decode(in.getRevokeLease(), at.in("revoke_lease"));
            case MAINTAIN -> HoldCodec.decode(in.getMaintain(), at.in("maintain"));
            case LOCK_RESOURCE -> HoldCodec.decode(in.getLockResource(), at.in("lock_resource"));

            case CLUSTER_INIT -> NodeCommandCodec.decode(in.getClusterInit(), at.in("cluster_init"));
            case REMOVE_NODE -> NodeCommandCodec.decode(in.getRemoveNode(), at.in("remove_node"));
            case GUARD_UP -> NodeCommandCodec.decode(in.getGuardUp(), at.in("guard_up"));
            case REPORT_GUARD -> NodeCommandCodec.decode(in.getReportGuard(), at.in("report_guard"));
            case REPORT_CONCERNS -> NodeCommandCodec.decode(in.getReportConcerns(), at.in("report_concerns"));
            case REPORT_NETWORKS -> NodeCommandCodec.decode(in.getReportNetworks(), at.in("report_networks"));
            case REPORT_PROBES -> ProbeCodec.decode(in.getReportProbes(), at.in("report_probes"));
            case REPORT_REQUIREMENTS ->
                RequirementCodec.decode(in.getReportRequirements(), at.in("report_requirements"));
            case REPORT_LACKS -> LackCodec.decode(in.getReportLacks(), at.in("report_lacks"));
            case NODE_LOST -> NodeCommandCodec.decode(in.getNodeLost(), at.in("node_lost"));

            case DRAIN_NODE -> PauseStateCodec.decode(in.getDrainNode(), at.in("drain_node"));
            case RESUME_NODE -> PauseStateCodec.decode(in.getResumeNode(), at.in("resume_node"));

            case CONFIGURE_FENCING -> FencingCommandCodec.decode(in.getConfigureFencing(), at.in("configure_fencing"));
            case FENCE_NODE -> FencingCommandCodec.decode(in.getFenceNode(), at.in("fence_node"));
            case FENCE_FAILED -> FencingCommandCodec.decode(in.getFenceFailed(), at.in("fence_failed"));
            case FENCE_TESTED -> FencingCommandCodec.decode(in.getFenceTested(), at.in("fence_tested"));
            case CONFIRM_DOWN -> FencingCommandCodec.decode(in.getConfirmDown(), at.in("confirm_down"));

            case CHANGE_SETTINGS ->
                new Command.ChangeSettings(SettingsCodec.decode(in.getChangeSettings(), at.in("change_settings")));
            case REPORT_SUSPENSION -> SuspensionCodec.decode(in.getReportSuspension(), at.in("report_suspension"));
            case REPORT_DISK_STALL -> SuspensionCodec.decode(in.getReportDiskStall(), at.in("report_disk_stall"));
            case REPORT_SUSPENSION_OBSTACLE ->
                SuspensionCodec.decode(in.getReportSuspensionObstacle(), at.in("report_suspension_obstacle"));
            case REPORT_WATCHDOG_UNITS ->
                SuspensionCodec.decode(in.getReportWatchdogUnits(), at.in("report_watchdog_units"));
            case REPORT_UNATTENDED -> SuspensionCodec.decode(in.getReportUnattended(), at.in("report_unattended"));
            case REPORT_ATTENDED -> SuspensionCodec.decode(in.getReportAttended(), at.in("report_attended"));

            case CHANGE_COPIES -> ReplicationCodec.decode(in.getChangeCopies(), at.in("change_copies"));
            case RELEASED -> ReportCodec.decode(in.getReleased(), at.in("released"));
            case REPORT_RESOURCE -> ReportCodec.decode(in.getReportResource(), at.in("report_resource"));

            case COMMAND_NOT_SET -> throw at.wrong("missing");
        };
    }
}
