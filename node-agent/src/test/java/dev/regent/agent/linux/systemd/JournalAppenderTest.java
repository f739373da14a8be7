package dev.regent.agent.linux.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalAppenderTest {
  @TempDir private Path output;

  @Test
  void everyLineInTheJournalHasItsPriority() throws IOException {
    String stream =
        Files.getAttribute(output, "unix:dev") + ":" + Files.getAttribute(output, "unix:ino");

    assertThat(written(stream)).isEqualTo("<6>ready\n<4>first\n<4>second\n<3>failed\n");
  }

  @Test
  void outputThatGoesElsewhereHasNone() throws IOException {
    assertThat(written("8:1")).isEqualTo("ready\nfirst\nsecond\nfailed\n");
  }

  private String written(String journalStream) throws IOException {
    LoggerContext context = new LoggerContext();
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(context);
    encoder.setPattern("%msg%n");
    encoder.start();
    JournalAppender appender = new JournalAppender(Map.of("JOURNAL_STREAM", journalStream), output);
    appender.setContext(context);
    appender.setEncoder(encoder);
    appender.start();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    appender.setOutputStream(bytes);
    appender.writeOut(event(Level.INFO, "ready"));
    appender.writeOut(event(Level.WARN, "first\nsecond"));
    appender.writeOut(event(Level.ERROR, "failed"));
    return bytes.toString(StandardCharsets.UTF_8);
  }

  private static LoggingEvent event(Level level, String message) {
    LoggingEvent event = new LoggingEvent();
    event.setLevel(level);
    event.setMessage(message);
    return event;
  }
}
