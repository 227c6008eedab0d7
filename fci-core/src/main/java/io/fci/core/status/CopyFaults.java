package io.fci.core.status;

import io.fci.core.state.CopyFacts;
import io.fci.core.state.CopyReport;
import io.fci.core.state.Group;
import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The faults in a copy's report, as clauses about that copy.
public final class CopyFaults {
    private CopyFaults() {}

    public static List<Message> of(CopyReport report) {
        return Stream.concat(ofVolume(report).stream(), report.details().facts().faults().stream().map(CopyFaults::of))
                .toList();
    }

    public static Optional<Message> ofVolume(CopyReport report) {
        return switch (report.details().volume()) {
            case WORKS -> Optional.empty();
            case STALLED -> Optional.of(MessageCode.VOLUME_STALLED.of());
            case FAILS -> Optional.of(MessageCode.VOLUME_FAILS.of());
            case FULL -> Optional.of(MessageCode.VOLUME_FULL.of());
        };
    }

    public static Message of(CopyFacts.Fault fault) {
        return (switch (fault) {
            case REFUSES_FCI -> MessageCode.REFUSES_FCI;
            case REFUSES_WRITES -> MessageCode.REFUSES_WRITES;
            case CANNOT_STORE -> MessageCode.CANNOT_STORE;
            case DATA_UNREADABLE -> MessageCode.DATA_UNREADABLE;
            case HAS_LOST_COMMITS -> MessageCode.HAS_LOST_COMMITS;
            case ARCHIVE_FAILS -> MessageCode.ARCHIVE_FAILS;
            case ARCHIVE_GAP -> MessageCode.ARCHIVE_GAP;
            case STRANDED_SLOT -> MessageCode.STRANDED_SLOT;
            case SETTINGS_REJECTED -> MessageCode.SETTINGS_REJECTED;
            case SETTINGS_OVERRIDDEN -> MessageCode.SETTINGS_OVERRIDDEN;
            case SLOT_LOST -> MessageCode.SLOT_LOST;
            case SLOT_NOT_READY -> MessageCode.SLOT_NOT_READY;
            case CERTIFICATE_REJECTED -> MessageCode.CERTIFICATE_REJECTED;
            case PRIMARY_LOGIN_FAILS -> MessageCode.PRIMARY_LOGIN_FAILS;
            case STANDBY_LOGIN_FAILS -> MessageCode.STANDBY_LOGIN_FAILS;
            case DAMAGED_PAGES -> MessageCode.DAMAGED_PAGES;
            case NOT_CLONEABLE -> MessageCode.NOT_CLONEABLE;
            case ADMITS_NO_CLIENTS -> MessageCode.ADMITS_NO_CLIENTS;
        }).of();
    }

    /// The report of a copy whose node keeps it up to date. Only a daemon can report that a fault is over.
    public static Optional<CopyReport> current(State state, Group group, NodeName node) {
        return CopyStates.report(state, group, node).filter(_ -> state.nodes().get(node).reports());
    }
}
