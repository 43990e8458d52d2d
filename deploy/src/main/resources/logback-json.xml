<!-- As logback-console.xml, but for collectors of logs: each entry is one line of JSON, its stack trace too. -->
<configuration>
  <appender name="console" class="io.trireme.deploy.logging.NonBlockingConsoleAppender">
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder">
      <withSequenceNumber>false</withSequenceNumber>
      <withNanoseconds>false</withNanoseconds>
      <withContext>false</withContext>
      <withMDC>false</withMDC>
      <withMessage>false</withMessage>
      <withArguments>false</withArguments>
      <withFormattedMessage>true</withFormattedMessage>
    </encoder>
  </appender>
  <include resource="logback-levels.xml"/>
  <root level="INFO"><appender-ref ref="console"/></root>
</configuration>
