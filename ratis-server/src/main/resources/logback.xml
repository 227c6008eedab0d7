<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0}: %msg%n%rEx{short}</pattern></encoder>
  </appender>
  <!-- Ratis at INFO: 130 lines at each start, a few for each change of leader. These say what an operator needs; its
       StateMachineUpdater, SegmentedRaftLogWorker and JvmPauseMonitor must never be silenced further. -->
  <logger name="org.apache.ratis" level="WARN"/>
  <logger name="org.apache.ratis.server.RaftServer$Division" level="INFO"/>
  <logger name="org.apache.ratis.server.impl.LeaderElection" level="INFO"/>
  <!-- Traces of every attempt to reach a peer that is down. -->
  <logger name="org.apache.ratis.grpc.server.GrpcLogAppender" level="ERROR"/>
  <logger name="org.apache.ratis.util.JmxRegister" level="ERROR"/>
  <logger name="io.netty" level="WARN"/>
  <logger name="io.grpc" level="WARN"/>
  <logger name="org.freedesktop" level="WARN"/>
  <root level="INFO"><appender-ref ref="stderr"/></root>
</configuration>
