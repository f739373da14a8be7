package dev.regent.agent.linux.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the notifications that a daemon sends to its service manager. */
class SupervisorTest {
  /** Java has no datagrams over unix sockets. */
  private static final String LISTENER =
      """
      $| = 1;
      my $socket = IO::Socket::UNIX->new(Type => SOCK_DGRAM, Local => $ARGV[0]) or die $!;
      print "listens\\n";
      for (1 .. 2) { $socket->recv(my $word, 100); print "$word\\n"; }
      """;

  @TempDir Path directory;

  @Test
  void isFoundByWhatSystemdSets() {
    assertThat(Supervisor.of(Map.of())).isEmpty();
    assertThat(Supervisor.of(Map.of("NOTIFY_SOCKET", "/run/notify")))
        .hasValueSatisfying(supervisor -> assertThat(supervisor.patience()).isEmpty());
    assertThat(Supervisor.of(Map.of("NOTIFY_SOCKET", "@notify", "WATCHDOG_USEC", "30000000")))
        .hasValueSatisfying(
            supervisor -> assertThat(supervisor.patience()).hasValue(Duration.ofSeconds(30)));
  }

  @Test
  void receivesEachNotification() throws IOException {
    String socket = directory.resolve("notify").toString();
    Process listener =
        new ProcessBuilder("perl", "-MIO::Socket::UNIX", "-e", LISTENER, socket).start();
    assertThat(listener.inputReader().readLine()).isEqualTo("listens");

    Supervisor supervisor = Supervisor.of(Map.of("NOTIFY_SOCKET", socket)).orElseThrow();
    assertThat(supervisor.ready()).isTrue();
    supervisor.alive();

    assertThat(listener.inputReader().lines()).containsExactly("READY=1", "WATCHDOG=1");
  }

  @Test
  void reportsThatNobodyListens() {
    Supervisor gone = new Supervisor(directory.resolve("nobody").toString(), Optional.empty());

    assertThat(gone.ready()).isFalse();
  }
}
