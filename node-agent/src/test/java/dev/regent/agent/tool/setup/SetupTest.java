package dev.regent.agent.tool.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.NodeRole;
import dev.regent.controller.tls.MemberKey;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Zone;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Three machines, played by three local addresses, form a cluster. */
@Tag("process")
@Execution(ExecutionMode.SAME_THREAD)
class SetupTest {
  private static final String FIRST = "127.0.66.1";
  private static final DatabaseName ORDERS = new DatabaseName("orders");

  @TempDir Path directory;

  private final BlockingQueue<String> said = new LinkedBlockingQueue<>();
  private final CompletableFuture<List<JoinToken>> tokens = new CompletableFuture<>();
  private Future<Boolean> first = new FutureTask<>(() -> true);

  /** The zones that are given with --zone, by the name of the machine. */
  private final Map<String, String> zones = new ConcurrentHashMap<>();

  @BeforeEach
  void begin(TestInfo test) {
    if (test.getDisplayName().startsWith("withZones")) {
      zones.put("a", "east");
    }
    first =
        begin(() -> {
          new FirstMachine(own("a"), files("a"), ORDERS, Optional.empty(), said::add)
              .run(InetAddress.getByName(FIRST), Origin.empty(), tokens::complete);
          return true;
        });
  }

  @AfterEach
  void end() {
    first.cancel(true);
  }

  private static Future<Boolean> begin(Callable<Boolean> work) {
    FutureTask<Boolean> task = new FutureTask<>(work);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  private MachineDefaults own(String name) {
    MachineDefaults own = new Machines(directory).own(name);
    Optional<Zone> zone = Optional.ofNullable(zones.get(name)).map(Zone::new);
    return new MachineDefaults(own.name(), own.programs(), own.data(), zone, true);
  }

  private SetupFiles files(String name) {
    return new Machines(directory).files(name);
  }

  private JoinToken token(NodeRole role) throws Exception {
    return tokens.get(1, TimeUnit.MINUTES).stream()
        .filter(token -> token.role() == role)
        .findFirst()
        .orElseThrow();
  }

  private Future<Boolean> join(String name, int address, JoinToken token) {
    return begin(() -> {
      new JoiningMachine(own(name), files(name), line -> {})
          .join(FIRST, token, Optional.of(InetAddress.getByName("127.0.66." + address)));
      return true;
    });
  }

  private void awaitSaid(String line) throws InterruptedException {
    while (!line.equals(said.poll(1, TimeUnit.MINUTES))) {}
  }

  private static LoadResult.Loaded loaded(SetupFiles files) {
    return (LoadResult.Loaded) ConfigLoader.load(files.node());
  }

  @Test
  void everyMachineGetsItsFilesInOneRun() throws Exception {
    Future<Boolean> b = join("b", 2, token(NodeRole.DATA));
    awaitSaid("b is there");
    assertThat(Files.exists(files("b").node())).as("before all are there").isFalse();
    assertThat(result(join("c", 4, token(NodeRole.DATA))))
        .contains("b has already used this token");
    Future<Boolean> w = join("w", 3, token(NodeRole.WITNESS));

    assertThat(Stream.of(first, b, w).map(SetupTest::result)).containsOnly("done");
    assertThat(Stream.of("a", "b", "w").map(name -> loaded(files(name)).settingsHash()).distinct())
        .hasSize(1);
    assertThat(loaded(files("w")).cluster().security().orElseThrow().keys()).hasSize(3);
    assertThat(Files.readString(secret("b"))).isEqualTo(Files.readString(secret("a"))).isNotBlank();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(secret("b"))))
        .isEqualTo("rw-------");
    assertThat(secret("w").getParent()).as("a witness knows no password").doesNotExist();
    assertThat(result(join("c", 4, token(NodeRole.DATA)))).contains("cannot be reached");
    assertThat(result(join("b", 2, token(NodeRole.DATA))))
        .contains("has been set up", "node.conf exists");
  }

  @Test
  void withZonesEveryMachineNeedsOneAndAllFilesListThem() throws Exception {
    JoinToken data = token(NodeRole.DATA);
    assertThat(result(join("b", 2, data))).contains("a has a zone, so this machine needs one too");
    zones.put("b", "East");
    assertThat(result(join("b", 2, data))).contains("another spelling of zone east");
    zones.putAll(Map.of("b", "west", "w", "north"));

    Future<Boolean> b = join("b", 2, data);
    Future<Boolean> w = join("w", 3, token(NodeRole.WITNESS));

    assertThat(Stream.of(first, b, w).map(SetupTest::result)).containsOnly("done");
    assertThat(loaded(files("w")).cluster().nodes())
        .extracting(node -> node.zone().orElseThrow().name())
        .containsExactly("east", "west", "north");
  }

  @Test
  void aZoneIsRefusedIfTheFirstMachineHasNone() throws Exception {
    zones.put("b", "west");
    assertThat(result(join("b", 2, token(NodeRole.DATA)))).contains("a has no zone");
  }

  @Test
  void binariesThatCannotLoadTheCommitLibraryAreRefusedUnlessItIsTurnedOff() throws Exception {
    Path real = own("b").programs().orElseThrow();
    Path bin = Files.createDirectory(directory.resolve("bin"));
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.createSymbolicLink(bin.resolve("pg_resetwal"), real.resolve("pg_resetwal"));
    // This server says that it is of a version for which there is no library.
    Files.writeString(bin.resolve("postgres"), "#!/bin/sh\necho 'postgres (PostgreSQL) 11.22'\n");
    Files.setPosixFilePermissions(
        bin.resolve("postgres"), PosixFilePermissions.fromString("rwxr-xr-x"));
    Function<Boolean, MachineDefaults> machine =
        has ->
            new MachineDefaults(
                new NodeId("b"), Optional.of(bin), own("b").data(), Optional.empty(), has);

    assertThatThrownBy(() -> machine.apply(true).server(ORDERS))
        .hasMessageContaining("PostgreSQL 11 cannot load Regent's commit library");
    assertThat(machine.apply(false).server(ORDERS).hasCommitLibrary()).isFalse();
  }

  private Path secret(String name) {
    return directory.resolve(name).resolve("state/secrets/regent_repl.password");
  }

  private static String result(Future<Boolean> work) {
    try {
      return work.get(2, TimeUnit.MINUTES) ? "done" : "";
    } catch (ExecutionException refused) {
      return String.valueOf(refused.getCause());
    } catch (Exception stopped) {
      throw new IllegalStateException(stopped);
    }
  }

  @Test
  void anObstacleOnOneMachineStopsTheSetupOfAll() throws Exception {
    Files.createDirectories(directory.resolve("b-data/base"));
    Future<Boolean> b = join("b", 2, token(NodeRole.DATA));
    Future<Boolean> w = join("w", 3, token(NodeRole.WITNESS));

    assertThat(Stream.of(first, b, w).map(SetupTest::result))
        .allMatch(why -> why.contains("on b: ") && why.contains("b-data is not empty"));
    for (String name : List.of("a", "b", "w")) {
      assertThat(files(name).node().resolveSibling("cluster.conf")).doesNotExist();
      assertThat(files(name).node()).doesNotExist();
      assertThat(secret(name).getParent()).doesNotExist();
    }
  }

  @Test
  void aWrongTokenRoleOrNameIsRefused() throws Exception {
    JoinToken data = token(NodeRole.DATA);
    assertThat(result(join("b", 2, new JoinToken(data.role(), data.issuer(), "0".repeat(32)))))
        .contains("not one of those");
    assertThat(result(join("b", 2, new JoinToken(data.role(), new KeyDigest("0".repeat(64)), "0"))))
        .contains("not the machine that made this token");
    assertThat(result(join("A", 2, data))).contains("a node named A already exists");
    JoinToken asWitness = new JoinToken(NodeRole.WITNESS, data.issuer(), data.secret());
    assertThat(result(join("b", 2, asWitness))).contains("this token is for a data node");
  }

  @Test
  void aMachineThatDisconnectedCanJoinAgain() throws Exception {
    JoinToken data = token(NodeRole.DATA);
    Future<Boolean> gone = join("b", 2, data);
    awaitSaid("b is there");
    Future<Boolean> b = join("b", 2, data);
    awaitSaid("b is there");
    assertThat(result(gone)).contains("start again there");

    Future<Boolean> w = join("w", 3, token(NodeRole.WITNESS));

    assertThat(Stream.of(first, b, w).map(SetupTest::result)).containsOnly("done");
  }

  @Test
  void aTokenIsReadAsItIsPasted() throws Exception {
    JoinToken data = token(NodeRole.DATA);
    assertThat(JoinToken.parse("  " + data.text() + "\n")).contains(data);
    assertThat(JoinToken.parse(data.text().substring(1))).isEmpty();
    assertThat(JoinToken.parse(data.text().substring(0, 60))).isEmpty();
    assertThat(data.toString()).doesNotContain(data.secret());
  }

  @Test
  void aJoinTokenExpires() throws Exception {
    JoinToken data = token(NodeRole.DATA);
    ClusterMachine self =
        own("a").describe(NodeRole.DATA, InetAddress.getByName(FIRST), files("a").state());
    MemberKey key = MemberKey.read(files("a").state().resolve(MemberKey.FILE));
    try (JoinServer gathering =
        JoinServer.at(
            new InetSocketAddress(InetAddress.getByName("127.0.66.9"), FirstMachine.PORT),
            key,
            new JoinServer.Invitation(List.of(data), Duration.ofMillis(50)),
            said::add)) {
      assertThatThrownBy(
              () -> gathering.await(new ClusterDraft(ORDERS, Optional.empty(), List.of(self))))
          .isInstanceOf(SetupRefused.class)
          .hasMessageContaining("have expired");
    }
  }

  @Test
  void aPortThatIsTakenIsNamed() throws Exception {
    token(NodeRole.DATA);
    FirstMachine another =
        new FirstMachine(own("c"), files("c"), ORDERS, Optional.empty(), said::add);
    assertThatThrownBy(() -> another.run(InetAddress.getByName(FIRST), Origin.empty(), made -> {}))
        .isInstanceOf(SetupRefused.class)
        .hasMessageContaining("cannot join at port 7481");
  }
}
