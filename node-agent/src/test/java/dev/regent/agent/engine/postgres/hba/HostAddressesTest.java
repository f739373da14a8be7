package dev.regent.agent.engine.postgres.hba;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Warnings;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Binaries;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.OtherDataNodes;
import dev.regent.agent.engine.postgres.layout.Passwords;
import dev.regent.agent.engine.postgres.layout.PgBouncerAccess;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.config.settings.local.CopyTransfer;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostAddressesTest {
  @TempDir private Path directory;

  private final Map<String, String> hosts = new ConcurrentHashMap<>();
  private final Warnings warnings = new Warnings();

  @BeforeEach
  void names() {
    hosts.put("db1", "10.0.0.1");
    hosts.put("db2", "10.0.0.2");
  }

  @Test
  void rulesHaveAddressesAndNoNames() throws IOException {
    assertThat(HbaText.closed(begun().all()))
        .contains("host replication,postgres regent_repl 10.0.0.2/32 scram-sha-256")
        .doesNotContain("db2");
  }

  @Test
  void anExcludedNodeIsRejectedUnlessItsAddressIsShared() throws IOException {
    HostAddresses addresses = begun(_ -> true);
    assertThat(addresses.all()).containsExactly("10.0.0.1");
    assertThat(addresses.excluded()).containsExactly("10.0.0.2");

    for (String shared : List.of("10.0.0.1", "127.0.0.1", "::1")) {
      hosts.put("db2", shared);
      assertThat(begun(_ -> true).excluded()).as(shared).isEmpty();
    }
  }

  @Test
  void theLastAnswerStaysWhenTheNameServerIsGone() throws IOException {
    awaitAfterRefreshes(begun(), () -> Layout.of(settings()).addresses().toFile().exists());
    hosts.clear();
    assertThat(begun().all()).containsExactly("10.0.0.1", "10.0.0.2");
  }

  @Test
  void anAddressThatChangedComesIn() throws IOException {
    HostAddresses addresses = begun();
    hosts.put("db2", "10.0.0.3");
    awaitAfterRefreshes(addresses, () -> addresses.all().contains("10.0.0.3"));
    assertThat(warnings.now()).isEmpty();
  }

  @Test
  void aNameThatLeadsToThisMachineOrNowhereIsSaid() throws IOException {
    hosts.put("db2", "127.0.1.1");
    awaitAfterRefreshes(begun(), () -> !warnings.now().isEmpty());
    assertThat(warnings.now().getFirst().toString())
        .contains("db2, the host of node b, is this machine (127.0.1.1)");
  }

  private void awaitAfterRefreshes(HostAddresses addresses, BooleanSupplier condition) {
    TestNode.await(
        () -> {
          try {
            addresses.refresh(warnings);
          } catch (IOException failed) {
            throw new UncheckedIOException(failed);
          }
          return condition.getAsBoolean();
        },
        "after asking again");
  }

  private HostAddresses begun() throws IOException {
    return begun(_ -> false);
  }

  private HostAddresses begun(Predicate<NodeId> isExcluded) throws IOException {
    OtherDataNodes peers = new OtherDataNodes(settings());
    peers.excludeIf(isExcluded);
    HostAddresses addresses = new HostAddresses(settings(), peers, TestFiles.OWN, this::addresses);
    addresses.begin();
    return addresses;
  }

  private InetAddress[] addresses(String host) throws UnknownHostException {
    if (!hosts.containsKey(host)) {
      throw new UnknownHostException(host);
    }
    return InetAddress.getAllByName(hosts.get(host));
  }

  private PostgresSettings settings() {
    return new PostgresSettings(
        new DatabaseName("orders"),
        new NodeId("a"),
        new Endpoint("db1", 5432),
        List.of(new Peer(new NodeId("b"), new Endpoint("db2", 5432))),
        new Binaries(Path.of("/usr/lib/postgresql/15/bin")),
        directory.resolve("data"),
        directory,
        directory.resolve("log"),
        "postgres",
        new Passwords(new RolePasswords("a", "b", "c")),
        ProtectionMode.AVAILABILITY,
        Duration.ofSeconds(4),
        PgBouncerAccess.NONE,
        Optional.empty(),
        Map.of(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        CopyTransfer.PLAIN);
  }
}
