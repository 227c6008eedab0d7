<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="ch.qos.logback.core.encoder.LayoutWrappingEncoder">
      <layout class="io.fci.server.LogLayout"/>
    </encoder>
  </appender>
  <!-- The defaults; io.fci.server.Logging applies log_level. -->
  <logger name="io.fci" level="INFO"/>
  <!-- Logs a stack trace for every attempt to reach a peer that is down. -->
  <logger name="org.apache.ratis.grpc.server.GrpcLogAppender" level="ERROR"/>
  <logger name="org.apache.ratis.util.JmxRegister" level="ERROR"/>
  <!-- Libraries. Keep the warnings of Ratis' StateMachineUpdater, SegmentedRaftLogWorker and JvmPauseMonitor. -->
  <root level="WARN"><appender-ref ref="stderr"/></root>
</configuration>
