package io.fci.config;

import io.fci.time.BackgroundTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notices that `fci migrate` has rewritten the node file. Only the change to the managed form, and the paths of the keys
/// and certificates in a managed file, take effect while the daemon runs; everything else needs a restart.
public final class NodeFileWatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeFileWatcher.class);

    private final Path file;
    private final NodeConfig started;
    private final BackgroundTask reader = new BackgroundTask("node-file").onPlatformThread();
    private volatile NodeConfig current;
    private List<?> examinedVersion = List.of();
    private String reportedProblem = "";

    public NodeFileWatcher(Path file, NodeConfig started) {
        this.file = file;
        this.started = started;
        this.current = started;
    }

    public void start() {
        reader.every(Duration.ofSeconds(1), this::reload);
    }

    /// The configuration that the daemon started with, updated by what can change while it runs.
    public NodeConfig current() {
        return current;
    }

    synchronized void reload() {
        try {
            var attributes = Files.readAttributes(file, BasicFileAttributes.class);
            var version = List.of(Optional.ofNullable(attributes.fileKey()), attributes.lastModifiedTime(),
                    attributes.size());
            if (!version.equals(examinedVersion)) {
                var read = NodeFile.read(file);
                examinedVersion = version;
                reportedProblem = "";
                take(read);
            }
        } catch (IOException | NodeFileException | RuntimeException e) {
            var problem = String.valueOf(e.getMessage());
            if (!problem.equals(reportedProblem)) {
                LOG.warn("The configuration file has become invalid; the node would not start with it: error={}",
                        problem);
            }
            reportedProblem = problem;
        }
    }

    private void take(NodeConfig read) {
        if (!read.managed() || !read.clusterId().equals(started.clusterId()) || !read.node().equals(started.node())
                || read.security().tls().isPresent() != started.security().tls().isPresent()) {
            return;
        }
        var form = started.managed() ? started : started.asManaged(NodeConfig.Managed.HOST);
        var next = new NodeConfig(form.identity(), form.directories(), form.network(), form.dns(), form.profile(),
                form.selfFencing(), read.security(), form.programs());
        if (!current.managed()) {
            LOG.info("The configuration file is now managed; members come from the log");
        }
        current = next;
    }

    @Override
    public void close() {
        reader.close();
    }
}
