package io.fci.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import io.fci.config.NodeConfig.LogLevel;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/// Applies `log_level`, and routes everything that the daemon would print into its log.
final class Logging {
    private static final Logger LOG = LoggerFactory.getLogger(Logging.class);
    /// These explain elections and role changes. The rest of Ratis logs over a hundred lines at each start.
    private static final List<String> RATIS_ELECTIONS = List.of("org.apache.ratis.server.RaftServer$Division",
            "org.apache.ratis.server.impl.LeaderElection");

    private Logging() {}

    static void start(LogLevel level) {
        setLevels((LoggerContext) LoggerFactory.getILoggerFactory(), level);
        // gRPC uses the JDK's logging, which would write to stderr without a priority.
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, error) -> LOG.error("Uncaught exception: thread={}", thread.getName(), error));
    }

    static void setLevels(LoggerContext context, LogLevel level) {
        context.getLogger("io.fci").setLevel(Level.valueOf(level.name()));
        if (level == LogLevel.ERROR) {
            context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.ERROR);
        }
        if (level == LogLevel.DEBUG) {
            RATIS_ELECTIONS.forEach(name -> context.getLogger(name).setLevel(Level.INFO));
        }
    }
}
