package io.fci.acceptance;

import static io.fci.acceptance.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A process that an administrator has only just started on the next owner, among many other processes.
@Tag("long")
@TestInstance(Lifecycle.PER_CLASS)
class StartProbesIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    /// Counts the starts by FCI, which alone sets that variable.
    private static final String WORKER = """
            import os, time
            if "FCI_EPOCH" in os.environ:
                open("/tmp/" + os.environ["FCI_GROUP"] + ".started", "w").close()
            time.sleep(900)
            """;

    @AutoClose
    private Lab lab;

    @BeforeAll
    void up() {
        lab = Lab.up(Plan.DEFAULT);
        for (var node : List.of("n1", "n2", "n3")) {
            lab.onNode(node, "sh", "-c", "printf %s \"$0\" > /tmp/worker.py", WORKER).orFail();
        }
        onTarget("for i in $(seq 500); do sleep 900 > /dev/null 2>&1 < /dev/null & done");
    }

    /// The first resource stands for a shared disk, whose pid file is that of the former owner.
    @Test
    void aPidFileThatComesWithTheGroupDoesNotBlockItsStart() throws IOException {
        var bystander = onTarget("sleep 901 > /dev/null 2>&1 < /dev/null & echo $!");
        var file = Files.writeString(lab.file("forking.yaml"), """
                name: forking
                spec:
                  placement: {possible_nodes: [n2]}
                  resources:
                    - id: disk
                      process:
                        command: [/bin/sh, -c, 'echo %s > /tmp/daemon.pid']
                        stop_command: [/bin/rm, -f, /tmp/daemon.pid]
                        remain_after_exit: true
                    - id: daemon
                      depends_on: [{any_of: [disk]}]
                      process:
                        command: [/bin/sh, -c, 'sleep 902 & echo $! > /tmp/daemon.pid']
                        forking: true
                        pid_file: /tmp/daemon.pid
                """.formatted(bystander));
        lab.fci("create", "-f", file.toString()).orFail();
        assertThat(lab.fci("history", "forking").orFail().out()).doesNotContain("outside of the group");
    }

    /// The crash comes last, because the node stays down.
    @ParameterizedTest
    @ValueSource(strings = {"move", "crash"})
    void theNewOwnerDoesNotStartASecondProcess(String event) {
        var command = "/usr/bin/python3 /tmp/worker.py " + event;
        lab.fci("create", event, "--process", command, "--possible", "n1,n2", "--preferred", "n1").orFail();
        assertThat(lab.online(event).owner()).isEqualTo("n1");

        var pid = onTarget(command + " > /dev/null 2>&1 < /dev/null & echo $!");
        if (event.equals("move")) {
            // A periodic probe may have come first, and then the request is refused.
            lab.fci("move", event, "n2", "--no-wait");
        } else {
            lab.kill("n1");
        }
        eventually("the status names the process", LIMIT, () -> lab.fci("status", event).out(),
                text -> text.contains("outside of the group (process " + pid + ")"));
        assertThat(onTarget("ls /tmp")).doesNotContain(event + ".started");

        onTarget("kill " + pid);
        lab.await(event + " is online again", LIMIT, seen -> seen.online(event));
    }

    private String onTarget(String script) {
        return lab.onNode("n2", "sh", "-c", script).orFail().out().strip();
    }
}
