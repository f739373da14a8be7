package dev.regent.controller.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OpenConnectionsTest {
  private final OpenConnections connections = new OpenConnections();
  private final List<String> closed = new ArrayList<>();

  @Test
  void theAddressWithTheMostConnectionsLosesItsOldest() {
    open(1, 1);
    open(2, 65);
    assertThat(closed).containsExactly("2:0");
    open(3, 32);
    open(4, 32);
    assertThat(closed).containsExactly("2:0", "2:1");
  }

  private void open(int host, int count) {
    IntStream.range(0, count)
        .forEach(one ->
            connections.opened(
                InetAddress.ofLiteral("192.0.2." + host), () -> closed.add(host + ":" + one)));
  }
}
