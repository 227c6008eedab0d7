package io.fci.acceptance.workloads;

import static io.fci.acceptance.Eventually.eventually;

import io.fci.acceptance.Places;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The guards and servers that ran before an event. A guard exits when it fences its node with `self_fence: kill`, so
/// one that is gone afterwards counts as a self-fence.
record Census(List<Member> guards, List<Member> servers) {
    record Member(String node, ProcessHandle process) {
        /// A zombie is alive but in no cgroup, and a reused PID is in a cgroup but not alive.
        boolean isGone() {
            return !process.isAlive() || !Places.processes(Places.machineCgroup(node)).contains(process.pid());
        }
    }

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
        return guards.stream().filter(Member::isGone).map(Member::node).toList();
    }

    /// The node of each server that is gone.
    List<String> kills() {
        return servers.stream().filter(Member::isGone).map(Member::node).toList();
    }
}
