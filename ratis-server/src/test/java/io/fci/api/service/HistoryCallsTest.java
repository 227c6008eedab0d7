package io.fci.api.service;

import static io.fci.api.TestNode.instance;
import static io.fci.api.TestNode.reason;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import io.fci.api.TestNode;
import io.fci.core.command.Command;
import io.fci.core.command.Evidence;
import io.fci.core.state.NodeName;
import io.fci.v1.BackupRequest;
import io.fci.v1.BackupServiceGrpc;
import io.fci.v1.Event;
import io.fci.v1.HistoryServiceGrpc;
import io.fci.v1.ListEventsRequest;
import io.fci.v1.PageRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What happened, as callers of the API read it.
class HistoryCallsTest {
    @AutoClose
    private final TestNode node = new TestNode();
    private final HistoryServiceGrpc.HistoryServiceBlockingStub history = HistoryServiceGrpc
            .newBlockingStub(node.channel);

    @BeforeEach
    void start() {
        node.create(instance("orders", 50));
        node.create(instance("billing", 51));
        var n1 = new NodeName("n1");
        node.decide(new Command.NodeLost(n1, node.journal.state().node(n1).orElseThrow().life().last(),
                new Evidence.Dead("its daemon went away")));
    }

    private List<Event> events(ListEventsRequest.Builder request) {
        return history.listEvents(request.build()).getEventsList();
    }

    @Test
    void theNewestComeFirstAndEachNamesWhatCausedIt() {
        var all = events(ListEventsRequest.newBuilder());
        assertThat(all).extracting(Event::getName).isSortedAccordingTo((a, b) -> b.compareTo(a))
                .doesNotHaveDuplicates();
        var lost = all.stream().filter(e -> e.getReason().equals("NODE_LOST")).findFirst().orElseThrow();
        assertThat(lost.getCause()).isEmpty();
        assertThat(all).filteredOn(e -> e.getRevision() == lost.getRevision() && !e.equals(lost)).isNotEmpty()
                .extracting(Event::getCause).containsOnly(lost.getName());
    }

    @Test
    void aSubjectIsWhatItIsAboutOrWhereItWasSeen() {
        assertThat(events(ListEventsRequest.newBuilder().addSubjects("groups/orders"))).isNotEmpty()
                .allMatch(e -> e.getSubject().startsWith("groups/orders"));
        assertThat(events(ListEventsRequest.newBuilder().addSubjects("nodes/n1"))).extracting(Event::getReason)
                .contains("NODE_UP", "NODE_LOST");
        assertThat(events(ListEventsRequest.newBuilder().setMinSeverity(Event.Severity.SEVERITY_ERROR)))
                .extracting(Event::getReason).containsOnly("NODE_LOST");
        assertThat(events(ListEventsRequest.newBuilder().setSince(Timestamp.newBuilder().setSeconds(Long.MAX_VALUE))))
                .isEmpty();
    }

    @Test
    void aBackupIsAnEventAndTheAuthorFiltersEveryPage() {
        BackupServiceGrpc.newBlockingStub(node.channel).backup(BackupRequest.getDefaultInstance())
                .forEachRemaining(_ -> {});
        var request = ListEventsRequest.newBuilder().setAuthor("anonymous")
                .setPage(PageRequest.newBuilder().setPageSize(1));

        var first = history.listEvents(request.build());
        request.getPageBuilder().setPageToken(first.getNextPageToken()).setPageSize(100);

        assertThat(first.getEventsList()).extracting(Event::getReason).containsExactly("BACKUP_TAKEN");
        assertThat(events(request)).extracting(Event::getReason).contains("GROUP_CREATED").doesNotContain("NODE_LOST");
        assertThat(events(ListEventsRequest.newBuilder().setAuthor("system:fci").addSubjects("nodes/n1")))
                .extracting(Event::getReason).contains("NODE_LOST").doesNotContain("BACKUP_TAKEN");
    }

    @Test
    void pagesGoOnWhereTheLastOneEnded() {
        var all = events(ListEventsRequest.newBuilder());
        var read = new ArrayList<Event>();
        var token = "";
        do {
            var page = history.listEvents(ListEventsRequest.newBuilder()
                    .setPage(PageRequest.newBuilder().setPageSize(2).setPageToken(token)).build());
            read.addAll(page.getEventsList());
            token = page.getNextPageToken();
        } while (!token.isEmpty());
        assertThat(read).isEqualTo(all);
        var bad = ListEventsRequest.newBuilder().setPage(PageRequest.newBuilder().setPageToken("x")).build();
        assertThat(reason(() -> history.listEvents(bad)))
                .isEqualTo("INVALID_FIELD");
    }
}
