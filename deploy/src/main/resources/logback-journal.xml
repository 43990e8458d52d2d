<!-- Output to journald, which adds the time, and takes a line's priority from its prefix. -->
<configuration>
  <appender name="console" class="io.trireme.deploy.logging.NonBlockingConsoleAppender">
    <encoder><pattern>&lt;%replace(%replace(%replace(%replace(%level){'ERROR','3'}){'WARN','4'}){'INFO','6'}){'DEBUG|TRACE','7'}&gt;%-5level [%thread] %logger{20} %msg %kvp%n</pattern></encoder>
  </appender>
  <include resource="logback-levels.xml"/>
  <root level="INFO"><appender-ref ref="console"/></root>
</configuration>
