package dev.regent.simulation.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.command.Prompt;
import dev.regent.agent.cli.command.setup.SetupCommand;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.Typed;
import dev.regent.simulation.demo.CommandRun;
import dev.regent.simulation.demo.LocalPlans;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.DaemonCommand;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.cluster.NodeFiles;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.suite.RealisticDatabase;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** Three new machines, which are three loopback addresses, and the cluster that they set up. */
public final class NewMachines implements AutoCloseable {
  static final NodeId A = new NodeId("a");
  static final NodeId B = new NodeId("b");
  private static final NodeId W = new NodeId("w");
  private static final List<NodeId> NODES = List.of(A, B, W);
  private static final Pattern TOKEN = Pattern.compile("(?m)^  ((?:data|witness)-\\S+)$");

  /** Its plan supplies only the directories, because regent setup writes the configuration. */
  private final LocalCluster processes;

  public NewMachines(Path directory) throws IOException {
    Files.createDirectories(directory);
    processes = new LocalCluster(LocalPlans.threeNodes(directory), _ -> {});
    ClusterFiles.claim(processes.plan().place());
  }

  /** Runs regent setup on the first machine alone, which must refuse. Returns its error. */
  String refusal(String... options) {
    Typed typed = new Typed();
    assertThat(setUp(A, typed, options)).as(typed.said()).isEqualTo(ExitCodes.FAILED);
    assertThat(configuration(A)).doesNotExist();
    assertThat(files(A).data().resolveSibling("data.regent_from_backup")).doesNotExist();
    return typed.complained();
  }

  /** Runs regent setup on all three, and starts their daemons. Returns what the first printed. */
  public String setUp(String... options) throws IOException {
    Typed first = new Typed();
    List<CompletableFuture<Integer>> runs = new ArrayList<>(List.of(begin(A, first, options)));
    Await.until(
        BackedUpCluster.LIMIT,
        "the join tokens",
        () -> runs.getFirst().isDone() || first.said().contains("Waiting for both machines"));
    List<String> tokens = TOKEN.matcher(first.said()).results().map(it -> it.group(1)).toList();
    assertThat(tokens).as(first.complained()).hasSize(2);
    Typed others = new Typed();
    for (int i = 0; i < tokens.size(); i++) {
      Path file = Files.writeString(processes.plan().root().resolve("token" + i), tokens.get(i));
      runs.add(begin(NODES.get(i + 1), others, "--join=" + address(A), "--token-file=" + file));
    }
    assertThat(runs.stream().map(CompletableFuture::join).toList())
        .as(first.complained() + others.complained())
        .containsOnly(ExitCodes.OK);
    start();
    return first.said();
  }

  private CompletableFuture<Integer> begin(NodeId node, Typed typed, String... options) {
    return CompletableFuture.supplyAsync(
        () -> setUp(node, typed, options), task -> Thread.ofPlatform().daemon().start(task));
  }

  private int setUp(NodeId node, Typed typed, String... options) {
    List<String> words = new ArrayList<>(List.of(options));
    words.addAll(List.of("--name=" + node, "--host=" + address(node), "--vip=none"));
    words.add("--config=" + configuration(node));
    words.add("--data-directory=" + files(node).data());
    words.add("--bin-directory=" + processes.programs().directory());
    Path root = processes.plan().root();
    var noInput = new Prompt(new BufferedReader(Reader.nullReader()));
    return new SetupCommand(noInput, root).run(words, typed.in(root));
  }

  /** The nodes share one machine, so each gets directories and an address of its own. */
  private void start() throws IOException {
    for (NodeId node : NODES) {
      Files.createDirectories(files(node).log());
      String own = "listen-addresses = \"%s\"".formatted(address(node));
      Files.writeString(
          configuration(node),
          Files.readString(configuration(node)).replaceFirst("default-shared-buffers.*", own)
              + "regent.node { run-directory = \"%s\", log-directory = \"%s\" }%n"
                  .formatted(files(node).run(), files(node).log()));
      Files.writeString(files(node).configuration(), "include \"%s/node.conf\"%n".formatted(node));
    }
    processes.startNodes(_ -> DaemonCommand.own(Optional.empty()));
  }

  /** Waits until a standby is synchronous and all three nodes vote. */
  public void awaitRedundant() {
    var _ =
        Await.holds(BackedUpCluster.LIMIT, () -> regent("status").out().contains(", redundant"));
    assertThat(regent("status").out())
        .as(() -> regent("history").out() + log(W))
        .contains("a is the primary, redundant");
  }

  private String log(NodeId node) {
    try {
      return Files.readString(files(node).daemonLog());
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  public CommandRun regent(String command, String... arguments) {
    return CommandRun.of(configuration(A), command, arguments);
  }

  public CommandRun regentOn(NodeId node, String command, String... arguments) {
    return CommandRun.of(configuration(node), command, arguments);
  }

  /** Runs {@code regent status} on this machine. */
  public CommandRun statusOn(NodeId node) {
    return CommandRun.of(configuration(node), "status");
  }

  /** Returns the first value of a query, as the superuser. */
  String value(NodeId node, String query) throws IOException, SQLException {
    return value(node, ClusterPlan.DATABASE, query);
  }

  public String value(NodeId node, String database, String query) throws IOException, SQLException {
    try (Sql sql =
        Sql.open(new Endpoint(address(node), 5432), superuser(database), Sql.Patience.LONG)) {
      return sql.value(query);
    }
  }

  public Sql connect(NodeId node) throws IOException, SQLException {
    return Sql.open(new Endpoint(address(node), 5432), superuser("postgres"), Sql.Patience.LONG);
  }

  /** Kills the node's daemon, its guard and its server, and keeps them down. */
  public void crash(NodeId node) {
    Signals.killNode(processes, node);
  }

  RealisticDatabase realistic(NodeId node) throws IOException {
    return RealisticDatabase.at(address(node), 5432, superuser(ClusterPlan.DATABASE));
  }

  private Login superuser(String database) throws IOException {
    String password = Files.readString(files(A).state().resolve("secrets/regent.password"));
    return new Login("regent", password.strip(), database);
  }

  public NodeFiles files(NodeId node) {
    return processes.plan().node(node).files();
  }

  private Path configuration(NodeId node) {
    return files(node).directory().resolve("node.conf");
  }

  public static String address(NodeId node) {
    return "127.0.68." + (NODES.indexOf(node) + 1);
  }

  @Override
  public void close() throws IOException {
    processes.close();
    new ClusterFiles(processes.plan()).clear();
  }

  public LocalCluster processes() {
    return processes;
  }
}
