package io.fci.acceptance.replication;

import io.fci.acceptance.Lab;
import io.fci.acceptance.Shell;
import io.fci.acceptance.Tool;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// A volume for data on each host of a lab, and its faults.
final class DataVolumes {
    static final String HOME = "/var/lib/postgresql";

    private final Lab lab;

    DataVolumes(Lab lab) {
        this.lab = lab;
        lab.threeNodes("postgres", "--disk", "3G");
    }

    /// All at the same moment, and with everything that they have not flushed.
    void cutPower(List<String> nodes) {
        nodes.forEach(lab::pause);
        for (var node : nodes) {
            if (lab.plan.nodes().contains(node)) {
                var own = Lab.directory().resolve("postgres").resolve(node);
                Shell.run(Map.of(), GroupCopies.LIMIT,
                        List.of("sh", "-ec", "\"$0\" \"$1\" /proc/$(cat \"$2\")/root" + HOME
                                + " \"$(losetup --noheadings --output NAME --associated \"$3\")\"", Tool.python(),
                                lab.bring("lose_writes.py").toString(),
                                Lab.directory().resolve("nodes/" + node + "/init.pid").toString(),
                                own.resolve("disk").toString()))
                        .orFail();
            }
            lab.kill(node);
        }
    }

    /// Gives a node that is off a new disk, which has only this directory.
    void wipe(String node, Path directory) {
        var own = Lab.directory().resolve("postgres").resolve(node);
        Shell.run(Map.of(), GroupCopies.LIMIT,
                List.of("sh", "-ec", "cd \"$0\"; rm disk; truncate -s 3G disk; install -d -o postgres \"empty/$1\";"
                        + " mkfs.ext4 -qF -d empty disk", own.toString(),
                        Path.of(HOME).relativize(directory).toString()))
                .orFail();
    }

    /// At once, because a node without a quorum is not up before the others are.
    void start(List<String> nodes) {
        nodes.stream().map(node -> CompletableFuture.runAsync(() -> lab.start(node), Thread::startVirtualThread))
                .toList().forEach(CompletableFuture::join);
    }

    void fill(String node) {
        lab.onNode(node, "sh", "-ec", "fallocate -l $(($(df --output=avail -B1 $0 | tail -n 1) - 4000000)) $0/filler;"
                + " ! cat /dev/zero > $0/filler2", HOME).orFail();
    }

    /// Durably, or the next power cut would fill the volume again.
    void free(String node) {
        lab.onNode(node, "sh", "-ec", "rm $0/filler $0/filler2; sync $0", HOME).orFail();
    }
}
