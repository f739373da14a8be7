package dev.regent.simulation.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.controller.tls.Authority;
import dev.regent.controller.tls.MemberKey;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.DaemonCommand;
import dev.regent.simulation.harness.cluster.HttpNodes;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.cluster.NodePlan;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Secures a running open cluster with the manual's commands, and then restarts it with wrong
 * clocks.
 */
@Tag("process")
@Tag("securing")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
class SecuringIT {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId W = new NodeId("w");
  private static final DaemonCommand DAEMON = DaemonCommand.own(Optional.empty());
  private static final Path DATEFUDGE = Path.of("/usr/bin/datefudge");
  private static final String HIDDEN = "not-for-readers";

  @TempDir Path directory;
  private LocalCluster cluster;
  private final List<Process> commands = new ArrayList<>();

  @BeforeEach
  void plan() throws IOException {
    cluster = new LocalCluster(DemoClusterTest.plan(directory), _ -> {});
  }

  @AfterEach
  void stop() throws IOException {
    commands.forEach(Process::destroyForcibly);
    cluster.close();
    new ClusterFiles(cluster.plan()).clear();
  }

  @Test
  void aClusterIsSecuredWithoutAnOutageAndSurvivesWrongClocks() throws Exception {
    assumeTrue(Files.exists(DATEFUDGE) && Browser.isHere(), "datefudge and chromium are needed");
    cluster.start(false, DAEMON);
    cluster.awaitReady();
    assertThat(regent("settings", "set", "work_mem=5MB")).contains("stored at revision");
    try (Sql session = Sql.at(server(A), cluster.superuser(), Sql.Patience.LONG)) {
      enable();
      session.run("CREATE TABLE kept AS SELECT 1 AS one");
    }
    assertThat(cluster.ask(A, "pause", Map.of()).status()).isEqualTo(403);
    assertWitnessTakesNoSettings();
    assertPageAsksForAToken();
    assertThat(regent("settings", "set", "archive_command=true " + HIDDEN, "my.key=" + HIDDEN))
        .contains("stored at revision");
    awaitAnswer(
        B,
        "SELECT string_agg(name, ' ' ORDER BY name) FROM pg_file_settings"
            + " WHERE sourcefile LIKE '%regent_settings%'",
        "archive_command my.key work_mem");

    restartWithWrongClocks();
    NodeId primary = awaitRedundant();
    NodeId standby = primary.equals(A) ? B : A;
    Signals.killPostmaster(server(primary));
    awaitAnswer(standby, "SELECT one FROM kept WHERE NOT pg_is_in_recovery()", "1");
    awaitAnswer(
        primary,
        "SELECT status FROM pg_stat_wal_receiver WHERE conninfo ~ 'verify-full'",
        "streaming");
    assertThat(awaitRedundant()).isEqualTo(standby);
    assertThat(regent("status"))
        .contains("company.pem expires")
        .doesNotContain("no data node signed");
    assertNoSecretIsShown();
    goBack();
  }

  private void assertWitnessTakesNoSettings() {
    ClusterPlan secured = cluster.plan().withKeys();
    var answer =
        new HttpNodes(secured)
            .ask(secured.api(secured.node(W)), "settings", Map.of("reset", List.of("work_mem")));
    assertThat(answer.status()).isEqualTo(503);
    assertThat(answer.text()).contains("it is a witness");
  }

  private void assertPageAsksForAToken() throws Exception {
    List<String> said = regent("token", "ann", "--role", "reader").lines().toList();
    String token = said.stream().filter(line -> line.matches("\\w{32}")).findAny().orElseThrow();
    NodePlan node = cluster.plan().node(A);
    Files.writeString(
        node.files().configuration(),
        "regent.cell.security.tokens.%s\n".formatted(said.getLast()),
        StandardOpenOption.APPEND);
    try (Browser browser =
        Browser.open(directory.resolve("browser"), cluster.plan().withKeys().api(node))) {
      browser.await("body", "Sign in to this cluster");
      // Submit the token repeatedly, because the node rereads its file only every few seconds.
      browser.value(
          """
          setInterval(() => document.querySelectorAll('#token').forEach((field) => {
            field.value = '%s';
            field.form.requestSubmit();
          }), 500)
          """
              .formatted(token));
      browser.await("#answer", "is the primary");
    }
  }

  private void enable() throws Exception {
    Path said = directory.resolve("first");
    Process first = start(A, said, "security", "enable");
    for (NodeId node : List.of(B, W)) {
      Pattern shown = Pattern.compile("On %s, run:\\n.*\\n.*\\n +(\\S+)\\n".formatted(node));
      String token =
          Await.some(
              LIMIT,
              "a token",
              () -> shown.matcher(read(said)).results().map(it -> it.group(1)).findAny());
      Path file = Files.writeString(directory.resolve("token-" + node), token);
      start(
          node,
          directory.resolve(node.name()),
          "security",
          "enable",
          "--join",
          cluster.plan().node(A).address(),
          "--token-file",
          file.toString());
    }
    Await.until(
        LIMIT, "the files are written", () -> !first.isAlive() || read(said).contains("Restart"));
    cluster.nodes().forEach(node -> cluster.restart(node, DAEMON));
    Await.until(LIMIT, "it ends", () -> !first.isAlive());
    assertThat(read(said)).containsSubsequence("paused", "Restart", "Secured.");
  }

  /**
   * The clock of a is a year ahead, so its certificate looks expired. The others are a year behind.
   */
  private void restartWithWrongClocks() throws IOException {
    for (NodePlan node : cluster.plan().nodes()) {
      String more = "regent.cell.security.postgres-tls = verify-full\n";
      if (node.id().equals(A)) {
        Path issued = node.files().state().resolve("https.pem");
        Await.until(LIMIT, "a certificate", () -> Files.exists(issued));
        more +=
            "regent.node.https-certificate = \"%s\"\n"
                .formatted(Files.copy(issued, issued.resolveSibling("company.pem")));
      }
      Files.writeString(node.files().configuration(), more, StandardOpenOption.APPEND);
    }
    replaceKeys();
    cluster.nodes().forEach(node -> Signals.killNode(cluster, node));
    cluster.nodes().forEach(node -> cluster.restart(node, SecuringIT::withWrongClock));
    String days = "SELECT round(extract(epoch FROM now() - '%s') / 86400)".formatted(Instant.now());
    awaitAnswer(A, days, "365");
    awaitAnswer(B, days, "-365");
  }

  /** Replaces the authority and the key of b, as an operator would after a theft. */
  private void replaceKeys() throws IOException {
    String before = regent("security", "authority");
    Files.delete(cluster.plan().secrets().resolve(Authority.FILE));
    assertThat(regent("security", "authority", "--create"))
        .contains("BEGIN CERTIFICATE")
        .doesNotContain("PRIVATE")
        .isNotEqualTo(before);
    Path key = cluster.plan().node(B).files().state().resolve(MemberKey.FILE);

    Files.delete(key);
    start(B, directory.resolve("key"), "key").onExit().join();
    for (NodePlan node : cluster.plan().nodes()) {
      Files.writeString(
          node.files().configuration(),
          "regent.cell.security.keys.b = \"%s\"\n".formatted(MemberKey.read(key).digest()),
          StandardOpenOption.APPEND);
    }
  }

  private void goBack() throws IOException {
    assertThat(regent("pause")).contains("failover is paused");
    // These nodes share one file. SecuringFilesTest checks the copy that each machine keeps.
    new ClusterFiles(cluster.plan()).write();
    cluster.nodes().forEach(node -> cluster.restart(node, DAEMON));
    Await.until(
        LIMIT, "resumed without a key", () -> cluster.ask(W, "resume", Map.of()).isAccepted());
    cluster.awaitReady();
  }

  private static Process withWrongClock(NodePlan node) throws IOException {
    ProcessBuilder daemon =
        process(DaemonCommand.daemon(node.files().configuration()), node.files().daemonLog());
    daemon
        .command()
        .addAll(
            0, List.of(DATEFUDGE.toString(), node.id().equals(A) ? "365 days" : "365 days ago"));
    return daemon.start();
  }

  private void assertNoSecretIsShown() throws Exception {
    StringBuilder shown =
        new StringBuilder(regent("history", "--limit", "100") + regent("status", "--json"));
    assertThat(shown).contains("archive_command = '***'", "with the key of a");
    cluster.plan().nodes().forEach(node -> shown.append(read(node.files().daemonLog())));
    assertThat(shown.indexOf(HIDDEN)).isNegative();
    cluster.logs().stream().filter(Files::isRegularFile).forEach(log -> shown.append(read(log)));
    ProcessHandle.allProcesses().forEach(one -> shown.append(one.info().commandLine()));
    try (Stream<Path> secrets = Files.list(cluster.plan().secrets())) {
      assertThat(secrets)
          .isNotEmpty()
          .noneMatch(file ->
              read(file).lines().anyMatch(line -> line.length() > 15 && shown.indexOf(line) >= 0));
    }
  }

  private NodeId awaitRedundant() {
    Pattern redundant = Pattern.compile("(\\w) is the primary, redundant");
    return Await.some(
        LIMIT,
        "redundant",
        () ->
            redundant
                .matcher(regent("status"))
                .results()
                .map(it -> new NodeId(it.group(1)))
                .findAny());
  }

  private void awaitAnswer(NodeId node, String question, String wanted) {
    Await.result(
        LIMIT,
        "%s on %s".formatted(question, node),
        () -> {
          try (Sql sql =
              Sql.open(server(node).endpoint(), cluster.superuser(), Sql.Patience.LONG)) {
            return String.valueOf(sql.value(question));
          } catch (SQLException notYet) {
            return notYet.toString();
          }
        },
        wanted::equals);
  }

  private Server server(NodeId node) {
    return cluster.servers().stream()
        .filter(one -> one.node().equals(node))
        .findFirst()
        .orElseThrow();
  }

  /** Runs the command as root on a, and returns its output. */
  private String regent(String... words) {
    Path said = directory.resolve("said-" + commands.size());
    start(A, said, words).onExit().join();
    return read(said);
  }

  /** The clocks of the other machines are a day ahead of a's clock and a day behind it. */
  private Process start(NodeId node, Path output, String... words) {
    List<String> main =
        new ArrayList<>(DaemonCommand.daemon(cluster.plan().node(node).files().configuration()));
    main.remove("node");
    if (words[0].equals("token")) {
      main.subList(1, main.size()).clear();
    }
    main.addAll(1, List.of(words));
    ProcessBuilder command = process(main, output);
    if (!node.equals(A)) {
      command
          .command()
          .addAll(0, List.of(DATEFUDGE.toString(), node.equals(B) ? "1 day" : "1 day ago"));
    }
    try {
      commands.add(command.start());
      return commands.getLast();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static ProcessBuilder process(List<String> main, Path output) {
    return new ProcessBuilder(new ArrayList<>(DAEMON.of(Optional.empty(), List.of(), main)))
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
