package dev.regent.agent.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The inputs are lines that Akka logged in real clusters. */
class AkkaLogFilterTest {
  private static final String NO_HANDSHAKE =
      "Outbound control stream to [akka://shop@db2:7400] failed. Restarting it."
          + " akka.remote.artery.OutboundHandshake$HandshakeTimeoutException: Handshake with"
          + " [akka://shop@db2:7400] did not complete within 1000 ms";
  private static final String ABORTED =
      "Outbound message stream to [akka://shop-members@db2:7401] failed. Restarting it."
          + " akka.stream.StreamTcpException: The connection has been aborted";

  private final AtomicLong nanos = new AtomicLong();
  private final LoggerContext context = new LoggerContext();
  private final Logger akka = context.getLogger("akka.remote.artery.Association");
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void listen() {
    context.addTurboFilter(new AkkaLogFilter(nanos::get));
    log.start();
    context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(log);
    akka.setLevel(Level.WARN);
  }

  @Test
  void anUnreachableHostGetsOneSentenceEveryFiveMinutes() {
    akka.warn(NO_HANDSHAKE);
    akka.warn(ABORTED);
    akka.warn(NO_HANDSHAKE.replace("db2", "db3"));
    nanos.addAndGet(Duration.ofMinutes(5).toNanos());
    akka.warn(ABORTED);

    assertThat(lines())
        .map(line -> line.substring(0, line.indexOf('.')))
        .containsExactly(
            "Cannot connect to Regent on db2",
            "Cannot connect to Regent on db3",
            "Cannot connect to Regent on db2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"192.0.2.31", "[2001:db8::31]", "db2"})
  void theSentenceNamesTheOtherNode(String host) {
    akka.warn(
        "Cluster Node [akka://orders-members@192.0.2.12:7401] - Marking node as UNREACHABLE"
            + " [Member(akka://orders-members@%s:7401, Up)].".formatted(host));

    assertThat(lines()).containsExactly("Regent on " + host + " has stopped answering.");
  }

  @Test
  void onlyAHeartbeatThatIsReallyLateIsReported() {
    String warning = "heartbeat interval is growing too large for address akka://shop@%s millis";

    akka.warn(warning.formatted("db2:7401: 2200"));
    akka.warn(warning.formatted("db3:7401: 3400"));

    assertThat(lines()).singleElement().asString().startsWith("Heartbeats from db3 are");
  }

  @Test
  void anUnknownCauseIsLoggedAsItIs() {
    String refused = ABORTED.replace("StreamTcpException", "SSLHandshakeException");
    akka.warn(refused);

    assertThat(lines()).containsExactly(refused);
  }

  @Test
  void theDebugLevelShowsAkkasOwnText() {
    akka.setLevel(Level.DEBUG);
    akka.warn(ABORTED);

    assertThat(lines()).containsExactly(ABORTED);
  }

  private List<String> lines() {
    return log.list.stream().map(ILoggingEvent::getMessage).toList();
  }
}
