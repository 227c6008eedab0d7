package io.fci.guard.executor.address;

import io.fci.guard.executor.ownership.Deeds;
import io.fci.guard.executor.ownership.Ledger;
import io.fci.guard.executor.process.ProcessHands;
import io.fci.guard.host.Check;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.host.RefusedException;
import io.fci.guard.host.Tunnels;
import io.fci.guard.linux.Child;
import io.fci.guard.protocol.HandsRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Makes IPv6 tunnels. What needs rights is done here and is quick; the packets are carried by a process that has none and
/// is the main process of the resource, so the guard never touches one, and the tunnel ends when that process is killed.
public final class TunnelHands {
    private final Tunnels tunnels;
    private final AddressHands addresses;
    private final ProcessHands processes;
    private final Deeds deeds;

    public TunnelHands(Tunnels tunnels, AddressHands addresses, ProcessHands processes, Deeds deeds) {
        this.deeds = deeds;
        this.tunnels = tunnels;
        this.addresses = addresses;
        this.processes = processes;
    }

    public Child open(GroupEpoch of, Ledger.Open open, HandsRequest.OpenTunnel request, Check check)
            throws IOException, RefusedException {
        synchronized (open) {
            deeds.requireFree(of, open, request.resource());
            check.now();
            // The ends are closed here in any case: from the start on the process is the only one that has them.
            try (var ends = tunnels.open(request.local())) {
                addresses.place(open, request.resource(), request.address(), ends.target(), check);
                try {
                    ends.route(request.address(), request.how(), request.router().isPresent());
                    return processes.carry(of, open, request.resource(), arguments(request), ends.descriptors(), check);
                } catch (IOException | RefusedException | RuntimeException e) {
                    addresses.remove(open, request.resource(), request.address());
                    throw e;
                }
            }
        }
    }

    private static List<String> arguments(HandsRequest.OpenTunnel request) {
        var arguments = new ArrayList<>(List.of(request.how().name(), request.address().getHostAddress(),
                request.local().getHostAddress()));
        request.router().ifPresent(router -> arguments.add(router.getHostAddress()));
        return arguments;
    }
}
