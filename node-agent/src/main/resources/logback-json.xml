<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stdout" class="dev.regent.agent.linux.systemd.JournalAppender">
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder">
      <withSequenceNumber>false</withSequenceNumber>
      <withNanoseconds>false</withNanoseconds>
      <withContext>false</withContext>
      <withMarkers>false</withMarkers>
      <withMDC>false</withMDC>
      <withKVPList>false</withKVPList>
      <withArguments>false</withArguments>
      <withMessage>false</withMessage>
      <withFormattedMessage>true</withFormattedMessage>
    </encoder>
  </appender>
  <include resource="logback-common.xml"/>
</configuration>
