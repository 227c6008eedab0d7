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
            case Command.RecordBackup(var node) ->
                out.setRecordBackup(EntryProto.RecordBackup.newBuilder().setNode(node.value()));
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
        return switch (in.getCommandCase()) {
            case BARRIER -> at.field("barrier", in.getBarrier(), (_, _) -> new Command.Barrier());
            case RECORD_REFUSAL ->
                new Command.RecordRefusal(at.field("record_refusal", in.getRecordRefusal(), ReceiptCodec::refusal));
            case RECORD_BACKUP -> at.field("record_backup", in.getRecordBackup(),
                    (backup, place) -> new Command.RecordBackup(
                            SpecCodec.NODE.apply(backup.getNode(), place.in("node"))));
            case TIME_PASSED -> at.field("time_passed", in.getTimePassed(), (time, place) -> new Command.TimePassed(
                    new TreeSet<>(place.list("windows", time.getWindowsList(), SpecCodec.GROUP))));
            case RAISE_LEVEL -> at.field("raise_level", in.getRaiseLevel(),
                    (raise, _) -> new Command.RaiseLevel(NewerRelease.require(raise.getLevel())));

            case CREATE_GROUP -> at.field("create_group", in.getCreateGroup(), GroupCommandCodec::decode);
            case UPDATE_GROUP -> at.field("update_group", in.getUpdateGroup(), GroupCommandCodec::decode);
            case DELETE_GROUP -> at.field("delete_group", in.getDeleteGroup(), GroupCommandCodec::decode);
            case RENAME_GROUP -> at.field("rename_group", in.getRenameGroup(), GroupCommandCodec::decode);
            case BRING_ONLINE -> at.field("bring_online", in.getBringOnline(), GroupCommandCodec::decode);
            case TAKE_OFFLINE -> at.field("take_offline", in.getTakeOffline(), GroupCommandCodec::decode);
            case MOVE_GROUP -> at.field("move_group", in.getMoveGroup(), GroupCommandCodec::decode);
            case ACT_ON_RESOURCE -> at.field("act_on_resource", in.getActOnResource(), GroupCommandCodec::decode);
            case CLEAR_FAILURES -> at.field("clear_failures", in.getClearFailures(), GroupCommandCodec::decode);

            case CHANGE_ACCESS -> at.field("change_access", in.getChangeAccess(), AccessCodec::decode);
            case CHANGE_NOTIFICATIONS ->
                at.field("change_notifications", in.getChangeNotifications(), NotificationCodec::decode);

            case ENROL_NODE -> at.field("enrol_node", in.getEnrolNode(), MembershipCommandCodec::decode);
            case CREATE_JOIN_TOKEN ->
                at.field("create_join_token", in.getCreateJoinToken(), MembershipCommandCodec::decode);
            case REVOKE_JOIN_TOKENS ->
                at.field("revoke_join_tokens", in.getRevokeJoinTokens(), MembershipCommandCodec::decode);
            case JOIN_NODE -> at.field("join_node", in.getJoinNode(), MembershipCommandCodec::decode);
            case CHANGE_VOTERS -> at.field("change_voters", in.getChangeVoters(), MembershipCommandCodec::decode);
            case CANCEL_VOTER_CHANGE ->
                at.field("cancel_voter_change", in.getCancelVoterChange(), MembershipCommandCodec::decode);
            case ABANDON_VOTER_CHANGE ->
                at.field("abandon_voter_change", in.getAbandonVoterChange(), MembershipCommandCodec::decode);
            case SET_VOTERS -> at.field("set_voters", in.getSetVoters(), MembershipCommandCodec::decode);
            case COUNTS -> at.field("counts", in.getCounts(), MembershipCommandCodec::decode);
            case RAFT_FOLLOWS -> at.field("raft_follows", in.getRaftFollows(), MembershipCommandCodec::decode);
            case REVOKE_LEASE -> at.field("revoke_lease", in.getRevokeLease(), MembershipCommandCodec::decode);
            case MAINTAIN -> at.field("maintain", in.getMaintain(), HoldCodec::decode);
            case LOCK_RESOURCE -> at.field("lock_resource", in.getLockResource(), HoldCodec::decode);

            case CLUSTER_INIT -> at.field("cluster_init", in.getClusterInit(), NodeCommandCodec::decode);
            case REMOVE_NODE -> at.field("remove_node", in.getRemoveNode(), NodeCommandCodec::decode);
            case GUARD_UP -> at.field("guard_up", in.getGuardUp(), NodeCommandCodec::decode);
            case REPORT_GUARD -> at.field("report_guard", in.getReportGuard(), NodeCommandCodec::decode);
            case REPORT_CONCERNS -> at.field("report_concerns", in.getReportConcerns(), NodeCommandCodec::decode);
            case REPORT_NETWORKS -> at.field("report_networks", in.getReportNetworks(), NodeCommandCodec::decode);
            case REPORT_PROBES -> at.field("report_probes", in.getReportProbes(), ProbeCodec::decode);
            case REPORT_REQUIREMENTS ->
                at.field("report_requirements", in.getReportRequirements(), RequirementCodec::decode);
            case REPORT_LACKS -> at.field("report_lacks", in.getReportLacks(), LackCodec::decode);
            case NODE_LOST -> at.field("node_lost", in.getNodeLost(), NodeCommandCodec::decode);

            case DRAIN_NODE -> at.field("drain_node", in.getDrainNode(), PauseStateCodec::decode);
            case RESUME_NODE -> at.field("resume_node", in.getResumeNode(), PauseStateCodec::decode);

            case CONFIGURE_FENCING ->
                at.field("configure_fencing", in.getConfigureFencing(), FencingCommandCodec::decode);
            case FENCE_NODE -> at.field("fence_node", in.getFenceNode(), FencingCommandCodec::decode);
            case FENCE_FAILED -> at.field("fence_failed", in.getFenceFailed(), FencingCommandCodec::decode);
            case FENCE_TESTED -> at.field("fence_tested", in.getFenceTested(), FencingCommandCodec::decode);
            case CONFIRM_DOWN -> at.field("confirm_down", in.getConfirmDown(), FencingCommandCodec::decode);

            case CHANGE_SETTINGS ->
                new Command.ChangeSettings(at.field("change_settings", in.getChangeSettings(), SettingsCodec::decode));
            case REPORT_SUSPENSION -> at.field("report_suspension", in.getReportSuspension(), SuspensionCodec::decode);
            case REPORT_DISK_STALL -> at.field("report_disk_stall", in.getReportDiskStall(), SuspensionCodec::decode);
            case REPORT_SUSPENSION_OBSTACLE ->
                at.field("report_suspension_obstacle", in.getReportSuspensionObstacle(), SuspensionCodec::decode);
            case REPORT_WATCHDOG_UNITS ->
                at.field("report_watchdog_units", in.getReportWatchdogUnits(), SuspensionCodec::decode);
            case REPORT_UNATTENDED -> at.field("report_unattended", in.getReportUnattended(), SuspensionCodec::decode);
            case REPORT_ATTENDED -> at.field("report_attended", in.getReportAttended(), SuspensionCodec::decode);

            case CHANGE_COPIES -> at.field("change_copies", in.getChangeCopies(), ReplicationCodec::decode);
            case RELEASED -> at.field("released", in.getReleased(), ReportCodec::decode);
            case REPORT_RESOURCE -> at.field("report_resource", in.getReportResource(), ReportCodec::decode);

            case COMMAND_NOT_SET -> throw at.wrong("missing");
        };
    }
}
