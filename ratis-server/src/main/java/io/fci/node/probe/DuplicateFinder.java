package io.fci.node.probe;

import io.fci.core.placement.CompetingGroups.Competitor;
import io.fci.core.state.Claims;
import io.fci.time.Clock;
import io.fci.transport.guard.GuardProbes;
import io.fci.transport.guard.HandsRefused;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Finds a resource of another group that is the same disk or unit on this node, under any name. Thread-safe.
final class DuplicateFinder {
    /// Bringing many groups online would otherwise resolve every name once for each group.
    private static final long CACHE_NANOS = Duration.ofSeconds(5).toNanos();

    private final GuardProbes guard;
    private final Clock clock;
    private final Map<Competitor, Set<String>> cache = new ConcurrentHashMap<>();
    private volatile long cacheCleared;

    DuplicateFinder(GuardProbes guard, Clock clock) {
        this.guard = guard;
        this.clock = clock;
        this.cacheCleared = clock.monotonicNanos();
    }

    /// @return text that follows the node's name
    Optional<String> find(Competitor own, List<Competitor> competitors) throws HandsRefused {
        for (var other : competitors) {
            boolean sameKind = Claims.unit(own.claim()).isPresent() == Claims.unit(other.claim()).isPresent()
                    && isShare(own) == isShare(other);
            if (sameKind && !Collections.disjoint(identities(own), identities(other))) {
                return Optional.of("finds that " + name(own) + " is also resource '" + other.resource()
                        + "' of group '" + other.group() + "' (correct one group, or take it offline; if 'fci status "
                        + other.group() + "' shows a wait, end that too)");
            }
        }
        return Optional.empty();
    }

    /// Resolving a share queries DNS, which must not delay a disk.
    private static boolean isShare(Competitor user) {
        return name(user).replace('\\', '/').matches("//(?!dev/).*|[^/=]*:.*");
    }

    /// Holds no lock while it waits for the guard, which merges concurrent requests for one name.
    private Set<String> identities(Competitor user) throws HandsRefused {
        if (clock.monotonicNanos() - cacheCleared > CACHE_NANOS) {
            cacheCleared = clock.monotonicNanos();
            cache.clear();
        }
        var identities = cache.get(user);
        if (identities == null) {
            identities = resolve(user);
            cache.put(user, identities);
        }
        return identities;
    }

    private Set<String> resolve(Competitor user) throws HandsRefused {
        try {
            if (user.system().isPresent()) {
                var system = user.system().get();
                return guard.identifyStorage(system.device(), system.directory(), system.format(), system.options());
            }
            if (Claims.device(user.claim()).isPresent()) {
                return guard.identifyStorage(name(user), "/", "auto", "");
            }
            return Claims.unit(user.claim()).isPresent() ? guard.identifyUnit(name(user)) : Set.of(user.claim());
        } catch (HandsRefused e) {
            if (ResourceProber.isTemporary(e)) {
                throw e;
            }
            // One group's dead storage must not block all others. Its own probe reports the error.
            return Set.of(name(user));
        }
    }

    private static String name(Competitor user) {
        return Claims.device(user.claim()).or(() -> Claims.unit(user.claim())).orElse(user.claim());
    }
}
