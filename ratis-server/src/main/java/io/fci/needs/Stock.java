package io.fci.needs;

import io.fci.core.state.Need;
import io.fci.hands.Hands;
import io.fci.hands.HandsRefused;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What this machine has of what groups need. Safe for use by any thread; blocks the calling one for a bounded time.
public final class Stock {
    private static final Logger LOG = LoggerFactory.getLogger(Stock.class);

    private final Hands hands;

    public Stock(Hands hands) {
        this.hands = hands;
    }

    /// @param answer is told the lack in words to follow the node's name, or that there is none; it is not called when nobody knows
    public void look(Need need, Consumer<Optional<String>> answer) {
        try {
            answer.accept(hands.lack(need.kind().name(), need.name()));
        } catch (HandsRefused e) {
            LOG.debug("it is not known whether {} is here: {}", need, e.getMessage());
        }
    }
}
