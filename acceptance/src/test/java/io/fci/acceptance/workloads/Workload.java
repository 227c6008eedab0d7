package io.fci.acceptance.workloads;

import java.nio.file.Path;
import java.util.List;

/// One service in one lab.
interface Workload {
    /// A group with its virtual IP and its port.
    record Endpoint(String group, String address, int port) {}

    void create();

    /// Brings the service to its stated size on one owner, which an earlier row may have undone. Fails if it cannot.
    void prepare();

    /// All its groups. The kernels and the wire are watched for the last one.
    List<Endpoint> endpoints();

    /// Waits until all nodes are up, all groups are online, and all copies have caught up.
    void awaitHealthy();

    /// The main processes of the service's servers on this node, by their PIDs outside the lab.
    List<Long> servers(String node);

    /// How many servers a healthy cluster runs, with the standbys.
    int serverCount();

    /// The mount points of the file systems that hold the service's data.
    List<Path> volumes();

    /// Returns once the service is online on the target.
    void move(String owner, String target);

    /// @param directory for their recordings
    Clients startClients(Path directory);
}
