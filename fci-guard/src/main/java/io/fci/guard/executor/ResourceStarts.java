package io.fci.guard.executor;

import io.fci.guard.executor.address.TunnelControl;
import io.fci.guard.executor.ownership.LeaseFiles;
import io.fci.guard.executor.ownership.OpenEpoch;
import io.fci.guard.executor.process.OutputCapture;
import io.fci.guard.executor.process.OutputSource;
import io.fci.guard.executor.process.ProcessControl;
import io.fci.guard.executor.process.Reaper;
import io.fci.guard.executor.service.Service;
import io.fci.guard.executor.service.Services;
import io.fci.guard.executor.suspension.KillReports;
import io.fci.guard.host.Authorizer;
import io.fci.guard.host.RefusedException;
import io.fci.guard.linux.Child;
import io.fci.guard.linux.Signalable;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.Kept;
import io.fci.guard.protocol.ToDaemon;
import java.io.IOException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Starts the main processes of resources, and reports their exits. A start is answered before its process is watched,
/// so the daemon never learns of the exit first.
record ResourceStarts(ProcessControl processes, Services services, TunnelControl tunnels, Reaper reaper,
        LeaseFiles leaseFiles, KillReports kills, OutputCapture outputs, Consumer<ToDaemon> events) {
    private static final int KILL = 9;

    /// @param brief see [ProcessControl#spawn]
    void spawn(OpenEpoch open, HandsRequest.Spawn request, boolean brief, Authorizer authorizer,
            Consumer<HandsAnswer> daemon) throws IOException, RefusedException {
        var resource = request.resource();
        // A refused start throws, and so leaves the stop command of a running process in place.
        Consumer<HandsAnswer> reply = spawned -> {
            open.recordStopCommand(request);
            daemon.accept(spawned);
        };
        var leaseFile = leaseFiles.path(open.id());
        BiConsumer<Service, Child.Ending> exited = (service, ending) -> exited(open, resource, service, service.pid(),
                ending);
        switch (request.beginning()) {
            case HandsRequest.Started() -> {
                var child = processes.spawn(open, request, leaseFile, it -> it, authorizer, brief);
                reply.accept(new HandsAnswer.Spawned(child.pid()));
                reaper.watch(child, processes.afterEscapeCheck(open.id(), resource,
                        ending -> exited(open, resource, child, child.pid(), ending)));
            }
            case HandsRequest.Notified how -> services.start(open, request, how, leaseFile, authorizer, reply, exited);
            case HandsRequest.Forked how -> services.start(open, request, how, leaseFile, authorizer, reply, exited);
            case HandsRequest.Attending how -> services.start(open, request, how, leaseFile, authorizer, reply, exited);
            case HandsRequest.Completed how -> services.start(open, request, how, leaseFile, authorizer, reply, exited);
        }
    }

    void openTunnel(OpenEpoch open, HandsRequest.OpenTunnel request, Authorizer authorizer,
            Consumer<HandsAnswer> reply) throws IOException, RefusedException {
        var child = tunnels.open(open, request, authorizer);
        reply.accept(new HandsAnswer.Spawned(child.pid()));
        reaper.watch(child, ending -> exited(open, request.resource(), child, child.pid(), ending));
    }

    /// @param pid by which the daemon knows the process
    private void exited(OpenEpoch open, String resource, Signalable main, int pid, Child.Ending ending) {
        kills.readKillRecord(open);
        if (open.isStopping()) {
            // Not a failure of the resource: the daemon learns that the whole group was stopped.
            open.mains().remove(resource, main);
            return;
        }
        var of = open.id();
        // Read while the cgroup cannot be removed yet.
        int status = ending.signal() == KILL && processes.lackedMemory(of, resource)
                ? ToDaemon.Exited.NO_MEMORY
                : ending.status();
        // Before it is unlisted, so that the next daemon finds it running or learns how it exited.
        open.last().computeIfPresent(resource, (_, last) -> last.pid() == pid
                ? new Kept.Main(pid, true, status, ending.signal())
                : last);
        open.mains().remove(resource, main);
        var exited = new ToDaemon.Exited(of.group(), of.epoch(), resource, pid, status, ending.signal());
        // The daemon quotes the end of the output file. Only the report waits: a kill or a release does not.
        outputs.afterWritten(new OutputSource(of.group(), resource), () -> events.accept(exited));
    }
}
