package io.fci.core.state;

import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// What the state holds about membership changes, from [Feature#MEMBERSHIP] on.
///
/// @param tokens by fingerprint; used and expired ones stay until their room is needed
/// @param changed a node has joined or the voters have changed, so no node file lists the members correctly
public record MembershipState(VoterConfiguration voters, Optional<VoterChange> wanted,
        SortedMap<String, JoinToken> tokens, boolean changed) {
    public static final int MAX_VOTERS = 7;
    public static final int MAX_MEMBERS = 64;
    public static final int MAX_TOKENS = 256;

    public static final MembershipState INITIAL = new MembershipState(VoterConfiguration.INITIAL, Optional.empty(),
            Sorted.empty(), false);

    public MembershipState {
        tokens = Sorted.copyOf(tokens);
    }

    public Optional<JoinToken> token(String fingerprint) {
        return Optional.ofNullable(tokens.get(fingerprint));
    }

    public MembershipState withVoters(VoterConfiguration next) {
        return new MembershipState(next, wanted, tokens, changed);
    }

    public MembershipState withWanted(Optional<VoterChange> next) {
        return new MembershipState(voters, next, tokens, changed);
    }

    public MembershipState withToken(JoinToken token) {
        return new MembershipState(voters, wanted, Sorted.with(tokens, token.fingerprint(), token), changed);
    }

    public MembershipState withoutTokens(Predicate<JoinToken> dropped) {
        var kept = new TreeMap<>(tokens);
        kept.values().removeIf(dropped);
        return new MembershipState(voters, wanted, kept, changed);
    }

    public MembershipState asChanged() {
        return new MembershipState(voters, wanted, tokens, true);
    }
}
