package io.fci.copy.testing;

import static io.fci.copy.testing.Installation.run;
import static io.fci.copy.testing.Installation.words;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.security.auth.module.UnixSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Mounts that only one copy sees, and that end with the test. An ordinary user needs user namespaces for them.
public final class MountNamespace implements AutoCloseable {
    private final Process holder;
    private final List<String> enter;

    /// The copy must be started afterwards.
    public MountNamespace(TestCopy copy) throws IOException {
        holder = new ProcessBuilder(words("unshare", "--mount", unlessRoot("--map-root-user"), "sh", "-c",
                "echo ready; exec cat")).redirectErrorStream(true).start();
        var answer = holder.inputReader().readLine();
        assumeTrue("ready".equals(answer), "needs a mount namespace: " + answer);
        enter = words("nsenter", "--target", holder.pid(), "--mount", unlessRoot("--user", "--preserve-credentials"));
        var user = new UnixSystem();
        copy.runWith(
                words(enter, unlessRoot("unshare", "--map-user=" + user.getUid(), "--map-group=" + user.getGid())));
    }

    private static List<String> unlessRoot(String... words) {
        return Installation.IS_ROOT ? List.of() : List.of(words);
    }

    public void bind(Path source, Path point) throws IOException, InterruptedException {
        run(Installation.asUser(), "mkdir", "-p", point);
        run(enter, "mount", "--no-mtab", "--bind", source, point);
    }

    public void tmpfs(Path point, String size) throws IOException, InterruptedException {
        run(Installation.asUser(), "mkdir", "-p", point);
        run(enter, "mount", "--no-mtab", "-t", "tmpfs", "-o", "size=" + size, "tmpfs", point);
        if (Installation.IS_ROOT) {
            run(enter, "chown", Installation.USER, point);
        }
    }

    /// Takes every free block of a [#tmpfs].
    public void fill(Path point) throws IOException, InterruptedException {
        run(enter, "sh", "-c", "! cat /dev/zero > \"$0/filler\"", point);
    }

    public void unmount(Path point) throws IOException, InterruptedException {
        run(enter, "umount", "--no-mtab", point);
    }

    @Override
    public void close() {
        holder.destroyForcibly();
    }
}
