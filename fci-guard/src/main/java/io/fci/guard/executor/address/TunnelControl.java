package io.fci.guard.executor.address;

import io.fci.guard.executor.ownership.AuthorizedSteps;
import io.fci.guard.executor.ownership.OpenEpoch;
import io.fci.guard.executor.process.ProcessControl;
import io.fci.guard.host.Authorizer;
import io.fci.guard.host.RefusedException;
import io.fci.guard.host.Tunnels;
import io.fci.guard.linux.Child;
import io.fci.guard.protocol.HandsRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Makes IPv6 tunnels. What needs rights is done here and is quick; the packets are carried by a process that has none and
/// is the main process of the resource, so the guard never touches one, and the tunnel ends when that process is killed.
public final class TunnelControl {
    private final Tunnels tunnels;
    private final AddressControl addresses;
    private final ProcessControl processes;
    private final AuthorizedSteps steps;

    public TunnelControl(Tunnels tunnels, AddressControl addresses, ProcessControl processes, AuthorizedSteps steps) {
        this.steps = steps;
        this.tunnels = tunnels;
        this.addresses = addresses;
        this.processes = processes;
    }

    public Child open(OpenEpoch open, HandsRequest.OpenTunnel request, Authorizer authorizer)
            throws IOException, RefusedException {
        synchronized (open) {
            steps.requireFree(open, request.resource());
            // The ends are closed here in any case: from the start on the process is the only one that has them.
            try (var ends = authorizer.call(() -> tunnels.open(request.local()))) {
                addresses.place(open, request.resource(), request.address(), ends.target(), authorizer);
                try {
                    Authorizer.Step route = () -> ends.route(request.address(), request.how(),
                            request.router().isPresent());
                    open.addresses().computeIfPresent(request.address(), (_, old) -> old.withTunnelRoute(route));
                    authorizer.perform(route);
                    return processes.carry(open, request.resource(), arguments(request), ends.descriptors(),
                            authorizer);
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
