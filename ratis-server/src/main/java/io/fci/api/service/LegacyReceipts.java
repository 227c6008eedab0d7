package io.fci.api.service;

import io.fci.api.call.Mutations.Done;
import io.fci.api.codec.ApiNames;
import io.fci.core.state.Drain;
import io.fci.core.state.Event;
import io.fci.core.state.EventCode;
import io.fci.core.state.Fencing;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.Receipt;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Before feature level 3 an outcome has no [Receipt]. This reconstructs one from the state and its recent events, and
/// returns nothing where they do not show it.
final class LegacyReceipts {
    /// The text of these levels is frozen.
    private static final Pattern GENERATION = Pattern.compile(" is at generation ([0-9]{1,18})");

    private LegacyReceipts() {}

    static Receipt ofCreation(Done done) {
        return new Receipt(Long.toHexString(done.outcome().revision()), 1, OptionalLong.empty());
    }

    static Optional<Receipt> ofGroup(Done done, GroupName name) {
        long revision = done.outcome().revision();
        var present = done.state().group(name);
        var untouched = present.filter(group -> group.versions().modRevision() <= revision);
        if (untouched.isPresent()) {
            return untouched.map(Receipt::of);
        }
        boolean replaced = events(done, ApiNames.of(name), EventCode.GROUP_RENAMED)
                .anyMatch(e -> e.revision() > revision);
        var uid = present.filter(group -> !replaced && group.versions().createRevision() <= revision)
                .map(group -> group.uid()).orElse("");
        return events(done, ApiNames.of(name), EventCode.GROUP_UPDATED).filter(event -> event.revision() == revision)
                .flatMap(event -> GENERATION.matcher(event.message().legacyText()).results()).findFirst()
                .map(found -> new Receipt(uid, Long.parseLong(found.group(1)), OptionalLong.empty()));
    }

    /// The present version, if the history reaches back to the write and has no later change of the devices.
    static Optional<Receipt> ofNode(Done done, NodeName name) {
        long revision = done.outcome().revision();
        var changes = events(done, ApiNames.of(name), EventCode.FENCING_CONFIGURED).map(Event::revision).toList();
        boolean untouched = changes.isEmpty() ? done.command().isPresent() : changes.getLast() <= revision;
        return done.state().node(name).filter(_ -> untouched).map(node -> Receipt.of(node, OptionalLong.empty()));
    }

    static OptionalLong drain(Done done, NodeName name) {
        return unlessLater(done, done.state().node(name).flatMap(node -> node.pauseState().draining())
                .map(Drain::operation));
    }

    static OptionalLong fencing(Done done, NodeName name) {
        return unlessLater(done, done.state().node(name).flatMap(node -> node.fencing().job())
                .map(Fencing.Job::operation));
    }

    /// The operation of the first group that the confirmation released.
    static OptionalLong takeover(Done done) {
        return done.state().events().values().stream()
                .filter(event -> event.revision() == done.outcome().revision() && event.subject().startsWith("groups/"))
                .flatMapToLong(event -> event.operation().stream()).findFirst();
    }

    private static OptionalLong unlessLater(Done done, Optional<OptionalLong> running) {
        return running.filter(operation -> done.command().isPresent() || done.state().events().values().stream()
                .anyMatch(event -> event.operation().equals(operation) && event.revision() <= done.revision()))
                .orElse(OptionalLong.empty());
    }

    private static Stream<Event> events(Done done, String subject, EventCode reason) {
        return done.state().events().values().stream()
                .filter(event -> event.subject().equals(subject) && event.is(reason));
    }
}
