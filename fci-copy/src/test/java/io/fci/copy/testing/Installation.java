package io.fci.copy.testing;

import com.sun.security.auth.module.UnixSystem;
import io.fci.copy.driver.ToolRun;
import java.io.IOException;
import java.net.JarURLConnection;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The programs and the temporary directory of this JVM's tests. PostgreSQL refuses root, so root runs the copies as
/// `nobody`, who may be unable to read the checkout.
public final class Installation {
    public static final boolean IS_ROOT = new UnixSystem().getUid() == 0;
    public static final String USER = IS_ROOT ? "nobody" : System.getProperty("user.name");
    private static final List<String> PACKAGES = List.of("io/fci/copy", "io/fci/core", "org/pcollections");
    private static @Nullable Installation instance;

    /// Not in `java.io.tmpdir`, which may be private, or too long for a socket.
    private final Path root = Files.createTempDirectory(Path.of("/tmp").toRealPath(), "fci-copy");
    private final Path jar = root.resolve("copy.jar");
    final Path library = root.resolve("node.so");
    /// The first JVM that exits in order writes it, which speeds up the start of the others.
    final Path classArchive = root.resolve("copy.jsa");

    private Installation() throws Exception {
        Runtime.getRuntime().addShutdownHook(new Thread(this::remove));
        run("gcc", "-shared", "-fPIC", "-o", library, extract(Installation.class, "node.c", root));
        writeJar();
        giveToUser(root);
    }

    public static synchronized Installation get() throws Exception {
        if (instance == null) {
            instance = new Installation();
        }
        return instance;
    }

    public Path newDirectory() throws IOException, InterruptedException {
        return giveToUser(Files.createTempDirectory(root, ""));
    }

    List<String> java(Class<?> main) {
        return words(Path.of(System.getProperty("java.home"), "bin/java"), "-XX:+UseSerialGC", "-XX:-UsePerfData",
                "-Xmx64m", "-XX:TieredStopAtLevel=1", "-XX:+AutoCreateSharedArchive", "-Xlog:disable",
                "-XX:SharedArchiveFile=" + classArchive, "-Djava.io.tmpdir=" + root, "-cp", jar, main.getName());
    }

    /// The prefix of a command that runs as [#USER].
    public static List<String> asUser() {
        return IS_ROOT ? words("setpriv", "--reuid", USER, "--regid", 65_534, "--clear-groups") : List.of();
    }

    public static Path giveToUser(Path tree) throws IOException, InterruptedException {
        run("chown", "-R", USER, tree);
        return tree;
    }

    public static Path extract(Class<?> owner, String resource, Path directory) throws IOException {
        try (var content = owner.getResourceAsStream(resource)) {
            return Files.write(directory.resolve(resource), content.readAllBytes());
        }
    }

    /// The output of a command that must succeed.
    public static String run(Object... command) throws IOException, InterruptedException {
        return attempt(command).require();
    }

    public static ToolRun attempt(Object... command) throws IOException, InterruptedException {
        return ToolRun.of(words(command), Map.of("LC_ALL", "C"), Await.LIMIT);
    }

    /// Lists among the parts are flattened.
    public static List<String> words(Object... parts) {
        return Stream.of(parts).flatMap(part -> part instanceof List<?> list ? list.stream() : Stream.of(part))
                .map(String::valueOf).toList();
    }

    private void writeJar() throws Exception {
        try (var target = FileSystems.newFileSystem(jar, Map.of("create", true, "compressionMethod", "STORED"))) {
            for (var name : PACKAGES) {
                for (var url : Collections.list(getClass().getClassLoader().getResources(name))) {
                    if (url.openConnection() instanceof JarURLConnection entry) {
                        try (var source = FileSystems.newFileSystem(Path.of(entry.getJarFileURL().toURI()))) {
                            copyMissing(source.getPath(name), target.getPath(name));
                        }
                    } else {
                        copyMissing(Path.of(url.toURI()), target.getPath(name));
                    }
                }
            }
        }
    }

    private static void copyMissing(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (var files = Files.walk(from)) {
            for (var file : files.toList()) {
                var target = to.resolve(from.relativize(file).toString());
                if (!Files.exists(target)) {
                    Files.copy(file, target);
                }
            }
        }
    }

    private void remove() {
        try {
            CopyMain.killProcessesIn(root);
            run("rm", "-rf", root);
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("cannot remove " + root, e);
        }
    }
}
