<!-- A server that `trireme up` started: a file of at most 10 MiB and three older ones. -->
<configuration>
  <appender name="file" class="io.trireme.deploy.logging.NonBlockingFileAppender">
    <file>${trireme.log.file}</file>
    <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
      <fileNamePattern>${trireme.log.file}.%i</fileNamePattern>
      <minIndex>1</minIndex>
      <maxIndex>3</maxIndex>
    </rollingPolicy>
    <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy">
      <maxFileSize>10MB</maxFileSize>
    </triggeringPolicy>
    <encoder><pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{20} %msg %kvp%n</pattern></encoder>
  </appender>
  <include resource="logback-levels.xml"/>
  <root level="INFO"><appender-ref ref="file"/></root>
</configuration>
