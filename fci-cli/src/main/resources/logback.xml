<!-- For programs that put all of FCI's lib directory on their class path. Logback is in there, and would otherwise print
     every gRPC frame to their standard output. This jar holds the file because no Maven project depends on it. -->
<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0}: %msg%n</pattern></encoder>
  </appender>
  <root level="WARN"><appender-ref ref="stderr"/></root>
</configuration>
