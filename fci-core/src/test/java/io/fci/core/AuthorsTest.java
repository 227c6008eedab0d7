package io.fci.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.state.Event;
import io.fci.core.state.EventCode;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AuthorsTest {
    private static final Proposal BACKUP = new Proposal(Optional.empty(), "bob",
            new Command.RecordBackup(new NodeName("a")));

    private final Stage stage = new Stage();
    private State state = State.EMPTY;

    private void begin(int level) {
        stage.perform("level " + level);
        state = stage.beginning();
        play("nodes a b c", "up a b c", "group sql preferred a resources app", "online-all sql");
    }

    /// @param lines of a scenario; `NAME: ` before one makes it that user's request
    /// @return their events
    private List<Event> play(String... lines) {
        var events = new ArrayList<Event>();
        for (var line : lines) {
            var parts = line.split(": ");
            int known = stage.entries().size();
            stage.perform(parts[parts.length - 1]);
            for (var entry : stage.entries().subList(known, stage.entries().size())) {
                var proposal = new Proposal(Optional.empty(), parts.length == 2 ? parts[0] : "",
                        entry.proposals().getFirst().command());
                var applied = Cluster.apply(state,
                        new Entry(entry.clusterTime(), entry.wallMillis(), List.of(proposal)));
                state = applied.state();
                events.addAll(applied.events());
            }
        }
        return events;
    }

    private static void assertAllBy(String author, EventCode included, List<Event> events) {
        assertThat(events).anyMatch(event -> event.is(included))
                .allSatisfy(event -> assertThat(event.author()).as(event.reason()).isEqualTo(author));
    }

    @Test
    void theStepsOfARequestAreItsAuthorsAndAFailoverIsTheClusters() {
        begin(6);

        assertAllBy("alice", EventCode.GROUP_ONLINE, play("alice: move sql b", "settle sql"));
        assertAllBy(Event.SYSTEM, EventCode.GROUP_ONLINE, play("lost b", "settle sql"));
        assertAllBy("bob", EventCode.GROUP_DELETED, play("bob: delete sql force", "released sql"));
    }

    @Test
    void aFailureDuringARequestIsNotItsAuthors() {
        begin(6);
        play("alice: move sql b", "released sql");

        assertAllBy(Event.SYSTEM, EventCode.RESOURCE_FAILED, play("report sql app failed \"exit 1\""));
    }

    @Test
    void theLaterMovesOfADrainAreItsAuthors() {
        begin(6);
        play("group web preferred a resources app", "online-all web");

        var events = play("alice: drain a parallel 1", "settle sql", "settle web", "settle sql");

        assertAllBy("alice", EventCode.NODE_DRAINED, events);
        assertThat(events).filteredOn(event -> event.is(EventCode.GROUP_MOVING)).extracting(Event::revision)
                .hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void theInstancesThatADrainStopsAreItsAuthors() {
        begin(6);
        play("bob: group agent every-node resources app", "settle agent");

        assertAllBy("alice", EventCode.RESOURCE_OFFLINE, play("alice: drain b", "settle agent"));
    }

    @Test
    void theCopiesOfAGroupFollowItsAuthor() {
        begin(6);

        assertAllBy("alice", EventCode.RESOURCE_ONLINE,
                play("alice: group agent every-node resources app", "settle agent"));
        assertAllBy("bob", EventCode.RESOURCE_OFFLINE, play("bob: offline agent", "settle agent"));
    }

    @Test
    void aBackupIsAnEventWithItsOwnRevision() {
        begin(6);

        var applied = Cluster.rehearse(state, BACKUP, 0);

        assertAllBy("bob", EventCode.BACKUP_TAKEN, applied.events());
        assertThat(applied.state().revision()).isEqualTo(state.revision() + 1);
    }

    @Test
    void theReleasedLevelRecordsNoAuthorAndNoBackup() {
        begin(5);

        assertAllBy("", EventCode.GROUP_ONLINE, play("alice: move sql b", "settle sql"));
        assertThat(Cluster.rehearse(state, BACKUP, 0).outcomes()).singleElement().isInstanceOf(Outcome.Refused.class);
    }
}
