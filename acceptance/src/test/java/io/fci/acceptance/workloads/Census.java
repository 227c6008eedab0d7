package io.fci.acceptance.workloads;

import static io.fci.acceptance.Eventually.eventually;

import io.fci.acceptance.Places;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The guards and servers that ran before an event. A guard exits when it fences its node with `self_fence: kill`, so
/// one that is gone afterwards counts as a self-fence.
record Census(List<Member> guards, List<Member> servers) {
    record Member(String node, ProcessHandle process) {}

    static Census take(List<String> nodes, Workload workload) {
        var servers = eventually(workload.serverCount() + " servers run", Administrator.LIMIT,
                () -> nodes.stream().flatMap(node -> members(node, workload.servers(node))).toList(),
                found -> found.size() == workload.serverCount());
        var guards = nodes.stream().map(node -> new Member(node, ProcessHandle.of(Places.guard(node)).orElseThrow()));
        return new Census(guards.toList(), servers);
    }

    private static Stream<Member> members(String node, List<Long> pids) {
        return pids.stream().flatMap(pid -> ProcessHandle.of(pid).stream()).map(process -> new Member(node, process));
    }

    /// The processes in a node's groups that have such a command line, without those that they have forked.
    static List<Long> mainProcesses(String node, Predicate<List<String>> commandLine) {
        var matching = Places.ofGroups(node).stream().filter(pid -> commandLine.test(Places.commandLine(pid))).toList();
        return matching.stream().filter(pid -> ProcessHandle.of(pid).flatMap(ProcessHandle::parent)
                .filter(parent -> !matching.contains(parent.pid())).isPresent()).toList();
    }

    List<String> selfFencedNodes() {
        return nodesOfGone(guards);
    }

    /// The node of each server that is gone.
    List<String> kills() {
        return nodesOfGone(servers);
    }

    /// A zombie is alive but in no cgroup, and a reused PID is in a cgroup but not alive.
    private static List<String> nodesOfGone(List<Member> members) {
        // Once for each node, because it may have hundreds of cgroups.
        var running = members.stream().map(Member::node).distinct()
                .flatMap(node -> Places.processes(Places.machineCgroup(node)).stream()).collect(Collectors.toSet());
        return members.stream().filter(each -> !each.process().isAlive() || !running.contains(each.process().pid()))
                .map(Member::node).toList();
    }
}
