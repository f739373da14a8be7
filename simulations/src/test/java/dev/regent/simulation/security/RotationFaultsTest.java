package dev.regent.simulation.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.config.settings.AccessToken;
import dev.regent.config.trust.RotationStage;
import dev.regent.config.trust.TrustEntry;
import dev.regent.config.trust.TrustFile;
import dev.regent.config.trust.TrustList;
import dev.regent.controller.tls.MemberKey;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.backup.NewMachines;
import dev.regent.simulation.demo.ArchivedClasses;
import dev.regent.simulation.demo.CommandRun;
import dev.regent.simulation.harness.control.NodeControl;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.suite.OrderedSteps;
import dev.regent.simulation.suite.Slice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each node is killed, with its guard and its server, at each stage of a rotation. */
@Tag("rotation-faults")
@ExtendWith(ArchivedClasses.class)
class RotationFaultsTest extends OrderedSteps {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId W = new NodeId("w");

  private NewMachines cluster;
  private int rows;

  @Override
  protected void start(Path directory) throws IOException {
    cluster = closeLater(new NewMachines(directory));
    cluster.setUp("--database=demo");
    awaitRedundant();
    cluster.regent("settings", "set", "work_mem=5MB").succeeded();
  }

  static List<Arguments> faults() {
    return Slice.of(
        Stream.of(RotationStage.values())
            .flatMap(stage ->
                Stream.of("primary", "standby", "witness")
                    .map(victim -> Arguments.of(victim, stage)))
            .toList());
  }

  @ParameterizedTest(name = "the {0} at {1}")
  @MethodSource("faults")
  void theRotationEndsInARedundantCluster(String role, RotationStage stage)
      throws SQLException, IOException {
    NodeId primary = awaitRedundant();
    NodeId victim =
        role.equals("witness") ? W : role.equals("primary") ? primary : primary.equals(A) ? B : A;
    List<String> before = secrets();
    long last = rotation(victim).map(TrustEntry.Rotation::number).orElse(0L);
    cluster.value(primary, "postgres", "SELECT lo_create(%d)".formatted(++rows));
    var order =
        CompletableFuture.supplyAsync(
            () -> cluster.regent("security", "rotate", "--grace=0", "--timeout=0"),
            Thread::startVirtualThread);
    Await.until(
        LIMIT,
        "the stage " + stage,
        () ->
            rotation(victim)
                .filter(one -> one.number() > last && !one.stage().isBefore(stage))
                .isPresent());

    crash(victim);
    if (victim.equals(primary)) {
      // The crashed machine may not know the new keys of the others.
      awaitStatus(victim.equals(A) ? B : A, "(?!%s)(\\w) is the primary".formatted(victim));
    }
    cluster.processes().control(victim).release();

    order.join();
    Await.until(LIMIT, "new secrets on all nodes", () -> Collections.disjoint(secrets(), before));
    Await.result(
        LIMIT,
        "the rotation ends",
        () -> cluster.regent("security", "rotate", "--finish", "--timeout=30s"),
        run -> run.code() == 0 && !run.out().contains("does not answer"));
    assertThat(
            cluster.value(
                awaitRedundant(), "postgres", "SELECT count(*) FROM pg_largeobject_metadata"))
        .isEqualTo("" + rows);
    assertThat(shared(A)).isEqualTo(shared(B));
    assertThat(cluster.regent("status", "--json").out()).doesNotContain("unsigned-settings");
  }

  private void crash(NodeId node) {
    NodeControl control = cluster.processes().control(node);
    control.hold();
    Stream.of(control.daemon(), control.guard())
        .flatMap(Optional::stream)
        .map(ProcessHandle::of)
        .flatMap(Optional::stream)
        .flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
        .toList()
        .forEach(ProcessHandle::destroyForcibly);
  }

  private NodeId awaitRedundant() {
    return awaitStatus(A, "(\\w) is the primary, redundant");
  }

  private NodeId awaitStatus(NodeId asked, String headline) {
    Pattern pattern = Pattern.compile("demo: " + headline);
    CommandRun status =
        Await.result(
            LIMIT, headline, () -> status(asked), run -> pattern.matcher(run.out()).find());
    return new NodeId(pattern.matcher(status.out()).results().toList().getFirst().group(1));
  }

  private Optional<TrustEntry.Rotation> rotation(NodeId node) {
    return TrustList.parse(read(node, TrustFile.NAME)).flatMap(TrustList::rotation);
  }

  private List<String> secrets() {
    return Stream.of(
            shared(A),
            shared(B),
            Stream.of(A, B, W).map(node -> AccessToken.digest(read(node, MemberKey.FILE))).toList())
        .flatMap(List::stream)
        .toList();
  }

  private List<String> shared(NodeId node) {
    return Stream.of(
            "authority.pem", "regent.password", "regent_repl.password", "regent_rewind.password")
        .map(name -> AccessToken.digest(read(node, "secrets/" + name)))
        .toList();
  }

  private String read(NodeId node, String name) {
    Path file = cluster.files(node).state().resolve(name);
    try {
      return Files.exists(file) ? Files.readString(file) : "";
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** Each call costs three TLS handshakes, which would starve a starting daemon. */
  private CommandRun status(NodeId asked) {
    Await.pass(Duration.ofSeconds(1));
    return cluster.statusOn(asked);
  }
}
