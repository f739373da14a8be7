<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stdout" class="dev.regent.agent.linux.systemd.JournalAppender">
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{24} %msg%n</pattern>
    </encoder>
  </appender>
  <include resource="logback-common.xml"/>
</configuration>
