package io.fci.acceptance.workloads;

import io.fci.acceptance.Lab;
import java.util.Comparator;
import java.util.stream.IntStream;

/// A hundred small groups on one node.
final class GroupsWorkload extends StatelessWorkload {
    private static final int GROUPS = 100;
    /// The lab's client has the address before it.
    private static final int FIRST_HOST = 101;

    GroupsWorkload(Lab lab) {
        super(lab, IntStream.range(FIRST_HOST, FIRST_HOST + GROUPS)
                .mapToObj(host -> new Endpoint("g" + host, lab.plan.host(host), PORT)).toList());
    }

    /// A failover may have spread the groups.
    @Override
    public void prepare() {
        var owners = administrator.owners(endpoints());
        var target = owners.stream().max(Comparator.comparingInt(node -> servers(node).size())).orElseThrow();
        owners.stream().filter(node -> !node.equals(target)).forEach(node -> move(node, target));
    }

    @Override
    public void move(String owner, String target) {
        administrator.evacuate(endpoints(), owner, target);
    }
}
