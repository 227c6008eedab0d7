package io.fci.server;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.status.Status;
import io.fci.config.NodeConfig.LogLevel;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoggingTest {
    @ParameterizedTest
    @CsvSource({"ERROR,ERROR,ERROR", "WARN,WARN,WARN", "INFO,WARN,WARN", "DEBUG,INFO,WARN"})
    void ratisIsQuietUnlessTheLevelIsDebug(LogLevel level, String elections, String libraries) throws JoranException {
        var context = new LoggerContext();
        var configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(Logging.class.getResource("logback.xml"));
        Logging.setLevels(context, level);

        // Logback prints its own warnings to stdout.
        assertThat(context.getStatusManager().getCopyOfStatusList()).allMatch(each -> each.getLevel() == Status.INFO);
        assertThat(context.getLogger(Main.class).getEffectiveLevel()).hasToString(level.name());
        assertThat(context.getLogger("org.apache.ratis.server.impl.LeaderElection").getEffectiveLevel())
                .hasToString(elections);
        assertThat(context.getLogger("org.apache.ratis.util.JvmPauseMonitor").getEffectiveLevel())
                .hasToString(libraries);
    }
}
