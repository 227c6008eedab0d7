package io.fci.node.copy;

import io.fci.resource.Agent;
import io.fci.resource.AgentFailed;
import io.fci.resource.Ending;
import io.fci.transport.guard.HandsRefused;
import java.util.OptionalLong;

/// The primary role of a group's copy: a start promotes it, and a stop demotes it.
record RoleAgent(CopyKeeper keeper, long epoch, Ending ending) implements Agent {
    @Override
    public void start() throws AgentFailed, InterruptedException {
        keeper.beginRole(epoch, ending);
        keeper.awaitServing(ending);
        check();
    }

    @Override
    public void resume(OptionalLong main) {
        keeper.beginRole(epoch, ending);
    }

    @Override
    public void stop() throws HandsRefused, InterruptedException {
        keeper.demote(epoch);
    }

    @Override
    public void check() throws AgentFailed {
        var failure = ending.how();
        if (failure.isPresent()) {
            throw new AgentFailed(failure.get());
        }
    }
}
