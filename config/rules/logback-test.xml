<?xml version="1.0" encoding="UTF-8"?>
<!-- Logging for the tests of every module. For more output, run a test with -Dregent.log=DEBUG. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%date{HH:mm:ss.SSS} %-5level %logger{1} %msg [%thread]%n</pattern>
    </encoder>
  </appender>
  <root level="${regent.log:-WARN}">
    <appender-ref ref="console"/>
  </root>
  <logger name="com.tngtech.archunit" level="WARN"/>
</configuration>
