package io.fci.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Applied;
import io.fci.core.command.Command;
import io.fci.core.command.Command.ChangeAccess;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.command.Refusal.Reason;
import io.fci.core.state.Access;
import io.fci.core.state.Access.Role;
import io.fci.core.state.Feature;
import io.fci.core.state.State;
import io.fci.core.wording.Wording;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class AccessTest {
    private State state = CommandSequences.allUp(3).end().atLevel(Feature.USERS.level());

    static Command add(String name, Role role, int key) {
        return add(name, role, key, true);
    }

    private static Command add(String name, Role role, int key, boolean selfSigned) {
        return new ChangeAccess(
                new ChangeAccess.Add(new Access.Grant(name, role, key(key), selfSigned, OptionalLong.empty())));
    }

    private static String key(int number) {
        return "%064x".formatted(number);
    }

    private static Command revoke(String name) {
        return new ChangeAccess(new ChangeAccess.Revoke(name));
    }

    private Applied apply(Command command) {
        var applied = Cluster.rehearse(state, new Proposal(Optional.empty(), "root", command), 1);
        state = applied.state();
        return applied;
    }

    /// @return the text of its events
    private List<String> accepted(Command command) {
        var applied = apply(command);
        assertThat(applied.outcomes().getFirst()).isInstanceOf(Outcome.Accepted.class);
        return applied.events().stream().map(event -> Wording.of(event.message())).toList();
    }

    private Reason refused(Command command) {
        return ((Outcome.Refused) apply(command).outcomes().getFirst()).refusal().reason();
    }

    @Test
    void eachChangeIsRecordedOnceWithItsAuthor() {
        var changes = List.of(add("alice", Role.ADMIN, 1), add("alice", Role.VIEWER, 1),
                new ChangeAccess(new ChangeAccess.Enforce(true)), revoke("alice"));
        for (var change : changes) {
            assertThat(accepted(change)).singleElement().asString().endsWith("(by root)");
            var after = state;
            assertThat(accepted(change)).isEmpty();
            assertThat(state).isEqualTo(after);
        }
        assertThat(state.access().enforced()).isTrue();
        assertThat(state.access().active()).isEmpty();
        assertThat(state.access().withKey(key(1)).orElseThrow().role()).isEqualTo(Role.VIEWER);
    }

    @Test
    void aNameHasOneKeyAndARevokedKeyNeverReturns() {
        accepted(add("alice", Role.VIEWER, 1));
        assertThat(refused(add("alice", Role.VIEWER, 2))).isEqualTo(Reason.USER_EXISTS);
        assertThat(refused(add("bob", Role.VIEWER, 1))).isEqualTo(Reason.USER_EXISTS);
        accepted(revoke("alice"));
        assertThat(refused(add("alice", Role.VIEWER, 1))).isEqualTo(Reason.INVALID_FIELD);
        accepted(add("alice", Role.VIEWER, 2));
        assertThat(state.access().active()).extracting(Access.User::fingerprint).containsExactly(key(2));
    }

    @Test
    void invalidNamesAndThoseOfNodesAreRefused() {
        for (var name : List.of("", "a", "-x", "x/y", "x y", "x".repeat(65))) {
            assertThat(refused(add(name, Role.VIEWER, 1))).as(name).isEqualTo(Reason.INVALID_FIELD);
        }
    }

    @Test
    void aFullListForgetsOnlyRevokedKeysThatNoCaSigned() {
        accepted(add("signed", Role.VIEWER, 0, false));
        accepted(add("signed", Role.VIEWER, 0, true));
        accepted(revoke("signed"));
        for (int i = 1; i < Access.MAX_KEYS; i++) {
            accepted(add("u" + i, Role.VIEWER, i));
        }
        assertThat(refused(add("late", Role.VIEWER, Access.MAX_KEYS))).isEqualTo(Reason.LIMIT_EXCEEDED);
        accepted(revoke("u7"));
        accepted(add("late", Role.VIEWER, Access.MAX_KEYS));
        assertThat(state.access().users()).hasSize(Access.MAX_KEYS).containsKey(key(0)).doesNotContainKey(key(7));
    }

    @Test
    void usersWaitForFeatureLevelThree() {
        state = state.atLevel(2);
        assertThat(refused(add("alice", Role.VIEWER, 1))).isEqualTo(Reason.UPGRADE_UNFINISHED);
        assertThat(state.access()).isEqualTo(Access.OPEN);
    }
}
