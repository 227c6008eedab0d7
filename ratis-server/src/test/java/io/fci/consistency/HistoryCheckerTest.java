package io.fci.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.consistency.ApiReply.Found;
import io.fci.consistency.ApiReply.Rejected;
import io.fci.consistency.ApiReply.Written;
import io.fci.consistency.ApiRequest.Create;
import io.fci.consistency.ApiRequest.Delete;
import io.fci.consistency.ApiRequest.Etag;
import io.fci.consistency.ApiRequest.Get;
import io.fci.consistency.ApiRequest.Label;
import io.fci.consistency.ApiRequest.ListAll;
import io.fci.consistency.ApiRequest.Rename;
import io.fci.consistency.WatchLog.Deleted;
import io.fci.consistency.WatchLog.Delivery;
import io.fci.consistency.WatchLog.Put;
import io.fci.consistency.WatchLog.Synced;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Small correct and faulty histories. Each begins with the creation of the group `a` from time 0 to 1.
class HistoryCheckerTest {
    private static final GroupVersion FIRST = new GroupVersion("first", Map.of(), 1);
    private static final GroupVersion LABELLED = new GroupVersion("first", Map.of("k", "v"), 2);
    private static final GroupVersion SECOND = new GroupVersion("second", Map.of(), 1);
    private static final Label LABEL = new Label("a", "k", Optional.of("v"));
    private static final Delete DELETE = new Delete("a", Optional.empty());
    private static final ApiReply MAYBE = new ApiReply.MaybeDone();

    private final List<RecordedCall> calls = new ArrayList<>();

    @BeforeEach
    void create() {
        call(0, 1, "create", new Create("a", "first", Map.of()), written(1, FIRST));
    }

    @Test
    void aReadMaySeeEitherSideOfAConcurrentWrite() {
        call(2, 9, "w", LABEL, written(2, LABELLED));
        get(3, 6, LABELLED);
        get(4, 5, FIRST);
        assertCorrect();
    }

    @Test
    void aReadMustSeeAnAcknowledgedWrite() {
        call(2, 3, "w", LABEL, written(2, LABELLED));
        get(4, 5, FIRST);
        assertUnexplained("get4");
    }

    @Test
    void aReadMustSeeWhatAnEarlierReadSaw() {
        call(2, 9, "w", LABEL, written(2, LABELLED));
        get(3, 4, LABELLED);
        get(5, 6, FIRST);
        assertUnexplained("get5");
    }

    @Test
    void anUnknownOutcomeMayApplyLateOrNeverButNotBeforeItsCall() {
        call(4, 5, "w", LABEL, MAYBE);
        get(6, 7, FIRST);
        assertCorrect();
        get(8, 9, LABELLED);
        assertCorrect();
        get(2, 3, LABELLED);
        assertUnexplained("get2");
    }

    @Test
    void notDoneIsAPromise() {
        call(2, 3, "w", LABEL, new ApiReply.NotDone());
        get(4, 5, LABELLED);
        assertUnexplained("get4");
    }

    @Test
    void aRejectionIsAPromise() {
        call(2, 3, "w", new Delete("b", Optional.empty()), Rejected.NOT_FOUND);
        call(4, 5, "again", new Create("b", "second", Map.of()), written(2, SECOND));
        assertCorrect();
        call(6, 7, "read", new Get("b"), Rejected.NOT_FOUND);
        assertUnexplained("read");
    }

    @Test
    void aRejectedRepeatShowsThatTheRequestWasNotApplied() {
        call(2, 3, "w", DELETE, MAYBE);
        call(4, 5, "w", DELETE, Rejected.NOT_FOUND);
        assertThat(problems()).singleElement().asString().contains("not linearizable");
        call(2, 3, "other", DELETE, MAYBE);
        assertCorrect();
    }

    @Test
    void aRequestAppliesOnce() {
        call(2, 3, "w", DELETE, Written.deleted(2));
        call(4, 5, "again", new Create("a", "second", Map.of()), written(3, SECOND));
        call(6, 7, "w", DELETE, Written.deleted(2));
        get(8, 9, SECOND);
        assertCorrect();
        call(10, 11, "read", new Get("a"), Rejected.NOT_FOUND);
        assertUnexplained("read");
    }

    @Test
    void aRepeatGetsTheFirstRevisionAndEtag() {
        var first = calls.getFirst().request();
        call(2, 3, "create", first, new Written(1, "e1", 1, Optional.empty()));
        assertCorrect();
        for (var reply : List.of(new Written(2, "e1", 1, Optional.empty()), new Written(1, "e2", 1, Optional.empty()),
                new Written(1, "e1", 1, Optional.of(SECOND)), Rejected.EXISTS)) {
            call(4, 5, "create", first, reply);
            assertThat(problems()).last().asString().contains("did not get its first answer");
            calls.removeLast();
        }
    }

    @Test
    void anEtagDoesNotMatchARecreatedGroup() {
        var stale = new Delete("a", Optional.of(new Etag("1", FIRST)));
        call(2, 3, "delete", DELETE, Written.deleted(2));
        call(4, 5, "again", new Create("a", "second", Map.of()), written(3, SECOND));
        call(6, 7, "rejected", stale, Rejected.ETAG_MISMATCH);
        assertCorrect();
        call(8, 9, "accepted", stale, Written.deleted(4));
        assertUnexplained("accepted");
    }

    @Test
    void aWriteWithoutAnEtagNeverMismatches() {
        call(2, 3, "w", LABEL, Rejected.ETAG_MISMATCH);
        assertUnexplained("w");
    }

    @Test
    void concurrentLabelsAreMerged() {
        call(2, 5, "w", LABEL, written(2, LABELLED));
        call(2, 6, "lost", new Label("a", "x", Optional.of("y")),
                written(3, new GroupVersion("first", Map.of("x", "y"), 3)));
        assertUnexplained("lost");
    }

    @Test
    void aRenameChangesBothNamesAtOnce() {
        var renamed = new GroupVersion("first", Map.of(), 2);
        call(2, 9, "w", new Rename("a", "b", Optional.empty()), written(2, renamed));
        call(3, 4, "new-name", new Get("b"), new Found(2, Map.of("b", renamed)));
        assertCorrect();
        get(5, 6, FIRST);
        assertUnexplained("get5");
    }

    @Test
    void aListHasNoMissingOrInventedGroups() {
        call(2, 3, "list", new ListAll(), new Found(1, Map.of()));
        assertUnexplained("list");
        calls.removeLast();
        call(2, 3, "list", new ListAll(), new Found(1, Map.of("a", FIRST, "z", SECOND)));
        assertUnexplained("list");
    }

    @Test
    void revisionsFollowTheOrderOfWrites() {
        call(2, 3, "w", LABEL, written(5, LABELLED));
        call(4, 5, "earlier", new Label("a", "k", Optional.empty()),
                written(4, new GroupVersion("first", Map.of(), 3)));
        assertUnexplained("w");
    }

    @Test
    void givingUpIsNotPassing() {
        call(2, 3, "w", LABEL, written(2, LABELLED));
        assertCorrect();
        assertThat(HistoryChecker.problems(calls, List.of(), 1)).singleElement().asString().contains("gave up");
    }

    @Test
    void aWatchMayMergeRevisionsAndStartOver() {
        watchedWrites();
        assertThat(watch(new Synced(0), new Put(1, "a", FIRST), new Put(2, "a", LABELLED), new Deleted(3, "a"),
                new Put(5, "b", SECOND))).isEmpty();
        assertThat(watch(new Synced(0), new Put(2, "a", LABELLED), new Deleted(3, "a"), new Put(5, "b", SECOND)))
                .isEmpty();
        assertThat(watch(new Put(1, "a", FIRST), new Synced(1), new Put(5, "b", SECOND), new Put(6, "b", SECOND),
                new Deleted(6, "a"), new Synced(6))).as("the snapshot of revision 5 was interrupted").isEmpty();
    }

    @Test
    void aWatchMustNotSkipRepeatInventOrReorderChanges() {
        watchedWrites();
        var start = new Synced(0);
        var labelled = new Put(2, "a", LABELLED);
        var deleted = new Deleted(3, "a");
        var last = new Put(5, "b", SECOND);
        assertThat(watch(start, new Put(1, "a", FIRST), deleted, last)).contains("at revision 2 its state");
        assertThat(watch(start, labelled, last)).contains("at revision 5 a is");
        assertThat(watch(start, labelled, deleted)).contains("at revision 5 its state");
        assertThat(watch(start, labelled, labelled, deleted, last)).contains("twice");
        assertThat(watch(start, new Put(1, "a", SECOND), labelled, deleted, last)).contains("the writes left");
        assertThat(watch(start, labelled, new Put(1, "a", FIRST), new Synced(1))).contains("fell from 2 to 1");
        assertThat(watch(labelled, deleted, last)).contains("never completed a snapshot");
    }

    @Test
    void aSelectorWatchHasTheMatchingGroupsOnly() {
        watchedWrites();
        Predicate<GroupVersion> labelled = group -> group.labels().containsKey("k");
        assertThat(watch(labelled, new Synced(0), new Put(2, "a", LABELLED), new Deleted(3, "a"))).isEmpty();
        assertThat(watch(labelled, new Synced(0), new Put(1, "a", FIRST))).contains("the writes left");
    }

    private void watchedWrites() {
        call(2, 3, "w", LABEL, written(2, LABELLED));
        call(4, 5, "read", new Get("a"), new Found(2, Map.of("a", LABELLED)));
        call(6, 7, "delete", DELETE, Written.deleted(3));
        call(8, 9, "again", new Create("b", "second", Map.of()), written(5, SECOND));
        call(10, 11, "list", new ListAll(), new Found(5, Map.of("b", SECOND)));
    }

    private String watch(Delivery... deliveries) {
        return watch(_ -> true, deliveries);
    }

    private String watch(Predicate<GroupVersion> selects, Delivery... deliveries) {
        return String.join("\n",
                HistoryChecker.problems(calls, List.of(new WatchLog("w", selects, List.of(deliveries)))));
    }

    private static Written written(long revision, GroupVersion group) {
        return new Written(revision, "e" + revision, group.generation(), Optional.of(group));
    }

    private void get(long start, long end, GroupVersion found) {
        call(start, end, "get" + start, new Get("a"), new Found(0, Map.of("a", found)));
    }

    private void call(long start, long end, String id, ApiRequest request, ApiReply reply) {
        calls.add(new RecordedCall("client", id, request, reply, start, end));
    }

    private List<String> problems() {
        return HistoryChecker.problems(calls, List.of());
    }

    private void assertCorrect() {
        assertThat(problems()).isEmpty();
    }

    private void assertUnexplained(String id) {
        assertThat(problems()).singleElement().asString().contains("not linearizable")
                .containsPattern("does not explain\n.* client " + id + " ");
    }
}
