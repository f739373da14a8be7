package dev.regent.agent.daemon.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AddressWatchTest {
  @Test
  void aNameThatLeadsToLoopbackIsExplainedWhenAnotherNodeIsOnTheNetwork() {
    assertThat(loopback("127.0.1.1", "192.0.2.2").orElseThrow())
        .contains("db1 resolves to the loopback address 127.0.1.1", "/etc/hosts");
  }

  @Test
  void aClusterOnOneMachineOrOnRealAddressesIsFine() {
    assertThat(loopback("127.0.0.1", "127.0.0.2")).isEmpty();
    assertThat(loopback("192.0.2.1", "192.0.2.2")).isEmpty();
  }

  private static Optional<String> loopback(String own, String other) {
    Map<String, String> hosts = Map.of("db1", own, "db2", other);
    return AddressWatch.loopback(
        "db1",
        List.of("db1", "db2", "unknown"),
        host -> Optional.ofNullable(hosts.get(host)).map(InetAddress::ofLiteral));
  }
}
