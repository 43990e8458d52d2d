<!-- A server in the foreground. -->
<configuration>
  <appender name="console" class="io.trireme.deploy.logging.NonBlockingConsoleAppender">
    <encoder><pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{20} %msg %kvp%n</pattern></encoder>
  </appender>
  <include resource="logback-levels.xml"/>
  <root level="INFO"><appender-ref ref="console"/></root>
</configuration>
