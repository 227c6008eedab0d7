package io.fci.acceptance.bench;

import static io.fci.acceptance.Eventually.eventually;

import java.time.Duration;

/// Pacemaker as `scripts/bench/pacemaker-node.sh` sets it up.
record Pacemaker(Testbed testbed) implements Contestant {
    private static final String GROUP = "--resource=bench";

    @Override
    public void settle() {
        var owner = Service.await().node();
        var all = "Online: [ " + String.join(" ", testbed.nodes()) + " ]";
        eventually("all nodes are online", Duration.ofSeconds(60), () -> testbed.on(owner, "crm_mon", "--one-shot"),
                shown -> shown.out().contains(all));
        // A move leaves a constraint, which would fetch the group back to a node that returns.
        testbed.on(owner, "crm_resource", "--clear", GROUP).orFail();
        testbed.on(owner, "crm_resource", "--wait", "--timeout=60s").orFail();
    }

    @Override
    public void moveFrom(String owner) {
        testbed.on(owner, "crm_resource", "--move", GROUP, "--node", nodeAfter(owner)).orFail();
    }
}
