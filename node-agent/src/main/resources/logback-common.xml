<!-- What text and JSON have in common: "stdout" is theirs. -->
<included>
  <turboFilter class="dev.regent.agent.log.AkkaLogFilter"/>
  <!-- A log that nobody takes, on a full or hung disk, must not hold up a lease: lines are dropped then. -->
  <appender name="queue" class="ch.qos.logback.classic.AsyncAppender">
    <queueSize>4096</queueSize>
    <discardingThreshold>0</discardingThreshold>
    <neverBlock>true</neverBlock>
    <maxFlushTime>200</maxFlushTime>
    <appender-ref ref="stdout"/>
  </appender>
  <logger name="akka" level="WARN"/>
  <!-- It recommends a cluster at each start; ours is in an actor system of its own. -->
  <logger name="akka.remote.RemoteActorRefProvider" level="ERROR"/>
  <logger name="akka.stream.Materializer" level="OFF"/>
  <logger name="slick" level="WARN"/>
  <logger name="com.zaxxer.hikari" level="WARN"/>
  <root level="INFO">
    <appender-ref ref="queue"/>
  </root>
</included>
