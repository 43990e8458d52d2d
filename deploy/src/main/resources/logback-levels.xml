<!-- Ratis tells each step of each member at INFO; what an operator needs of it Trireme logs itself.
     Some of its warnings are of no use to an operator: pauses of a third of a second, usual while a JVM warms up. -->
<included>
  <logger name="io.trireme" level="${trireme.log.level:-INFO}"/>
  <logger name="org.apache.ratis" level="WARN"/>
  <logger name="org.apache.ratis.server.impl.FollowerState" level="ERROR"/>
  <logger name="org.apache.ratis.util.JvmPauseMonitor" level="ERROR"/>
  <logger name="org.apache.ratis.thirdparty" level="WARN"/>
  <logger name="io.netty" level="WARN"/>
  <logger name="io.grpc" level="WARN"/>
</included>
