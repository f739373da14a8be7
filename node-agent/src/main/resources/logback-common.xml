<!-- The settings that the text and JSON formats share. Each format defines its own "stdout". -->
<included>
  <turboFilter class="dev.regent.agent.log.AkkaLogFilter"/>
  <!-- A full or hung disk must not delay a lease renewal, so lines are dropped if the log blocks. -->
  <appender name="queue" class="ch.qos.logback.classic.AsyncAppender">
    <queueSize>4096</queueSize>
    <discardingThreshold>0</discardingThreshold>
    <neverBlock>true</neverBlock>
    <maxFlushTime>200</maxFlushTime>
    <appender-ref ref="stdout"/>
  </appender>
  <logger name="akka" level="WARN"/>
  <!-- This logger recommends Akka Cluster at each start, but Regent runs that in another actor system. -->
  <logger name="akka.remote.RemoteActorRefProvider" level="ERROR"/>
  <logger name="akka.stream.Materializer" level="OFF"/>
  <logger name="slick" level="WARN"/>
  <logger name="com.zaxxer.hikari" level="WARN"/>
  <root level="INFO">
    <appender-ref ref="queue"/>
  </root>
</included>
