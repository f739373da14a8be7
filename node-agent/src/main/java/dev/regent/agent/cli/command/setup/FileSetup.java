package dev.regent.agent.cli.command.setup;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.client.ClusterClient;
import dev.regent.agent.cli.client.NodeAddresses;
import dev.regent.agent.cli.command.Confirmation;
import dev.regent.agent.cli.command.Prompt;
import dev.regent.agent.cli.command.Waiter;
import dev.regent.agent.cli.command.backup.BackupCommands;
import dev.regent.agent.cli.command.definition.Export;
import dev.regent.agent.cli.command.definition.FileCommand;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.tool.setup.ListedMachine;
import dev.regent.agent.tool.setup.MachineDefaults;
import dev.regent.agent.tool.setup.MachineService;
import dev.regent.agent.tool.setup.SetupFiles;
import dev.regent.agent.tool.setup.SetupRefused;
import dev.regent.config.definition.Definition;
import dev.regent.config.definition.Definition.Node;
import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.DefinitionLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.NodeRole;
import dev.regent.controller.http.view.StatusView;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * {@code regent setup --file}, which is the same command on every machine and can be repeated. Each
 * machine sets itself up. The file's first data node that is a member then does the rest.
 */
record FileSetup(Arguments arguments, Terminal terminal, SetupFiles files, MachineService service) {
  static final Option FILE =
      Option.value(
          "--file",
          "FILE",
          "Make the whole cluster as this file describes it. Run"
              + " the same command on every machine.");
  static final Option REPLACE =
      Option.value(
          "--replace",
          "NODE",
          "With --file, confirm that the old machine of this node is off for good,"
              + " and admit the key that the file has for it.");
  static final List<Option> OPTIONS =
      List.of(FILE, REPLACE, FileCommand.ALLOW, FileCommand.RESTART);

  private static final Duration POLL = Duration.ofSeconds(1);

  /** The first backup and its restore test take seconds on a new cluster. */
  private static final Duration FIRST_BACKUP = Duration.ofMinutes(10);

  /**
   * Exists on the founding machine until its setup has finished. The cluster is not in use until
   * then.
   */
  private Path founderMark() {
    return files.state().resolve("setup-unfinished");
  }

  private FirstStart firstStart() {
    return new FirstStart(service, files, terminal);
  }

  private Path file() {
    return terminal.directory().resolve(arguments.value(FILE.name()).orElseThrow());
  }

  /** Returns the exit code. */
  int run(MachineDefaults own, SetupQuestions questions)
      throws SetupRefused, IOException, Prompt.Missing {
    Optional<FirstApplication> application = FirstApplication.of(arguments);
    DefinitionLoader.Result.Loaded loaded = load(DefinitionLoader.SecretFiles.UNREAD);
    Definition wanted = loaded.databases().getFirst();
    boolean isNew = !Files.exists(files.node());
    NodeId self = isNew ? join(own, questions, wanted, loaded.seed().get()) : configured(wanted);
    boolean hasServer = wanted.node(self).flatMap(Node::server).isPresent();
    if (!firstStart().startService(hasServer ? NodeRole.DATA : NodeRole.WITNESS) && isNew) {
      terminal
          .out()
          .printf(
              "Set up. This machine has no systemd, so run regent"
                  + " node --config %s under a supervisor"
                  + " that restarts it, and then this command again.%n",
              files.node());
      return ExitCodes.OK;
    }
    ListedNodes nodes = new ListedNodes(wanted, files.node().toAbsolutePath(), terminal);
    awaitPrimary(nodes, self);
    if (hasServer) {
      Definition current = Export.read(nodes.request(), nodes.path()).definition();
      if (leader(wanted, current).equals(Optional.of(self))) {
        return lead(nodes, current, application);
      }
    }
    terminal.out().println(isNew ? self + " has joined the cluster." : "Nothing changed.");
    return ExitCodes.OK;
  }

  private DefinitionLoader.Result.Loaded load(DefinitionLoader.SecretFiles secrets)
      throws Prompt.Missing {
    return switch (DefinitionLoader.load(file(), secrets)) {
      case DefinitionLoader.Result.Invalid(var message) -> throw new Prompt.Missing(message);
      case DefinitionLoader.Result.Loaded loaded when loaded.databases().size() != 1 ->
          throw new Prompt.Missing("the file must describe exactly one database cluster");
      case DefinitionLoader.Result.Loaded loaded -> loaded;
    };
  }

  private NodeId configured(Definition wanted) throws Prompt.Missing {
    return switch (ConfigLoader.load(files.node().toAbsolutePath())) {
      case LoadResult.Invalid invalid ->
          throw new Prompt.Missing(CommonOptions.invalid(files.node(), invalid));
      case LoadResult.Loaded own
          when !own.cluster().name().equals(wanted.cluster())
              || own.cluster().database(wanted.name()).isEmpty()
              || wanted.node(own.local().self()).isEmpty() ->
          throw new Prompt.Missing(
              "this machine is the node %s of the cluster %s, which the file does not describe"
                  .formatted(own.local().self(), own.cluster().name()));
      case LoadResult.Loaded own -> own.local().self();
    };
  }

  /** Writes the files of a machine that is not a node yet, and returns its name. */
  private NodeId join(MachineDefaults own, SetupQuestions questions, Definition wanted, String seed)
      throws SetupRefused, IOException, Prompt.Missing {
    if (file()
        .toAbsolutePath()
        .normalize()
        .equals(files.node().toAbsolutePath().resolveSibling("cluster.conf"))) {
      throw new Prompt.Missing("the setup writes cluster.conf itself; give your file another name");
    }
    KeyDigest key = ListedMachine.key(own, files);
    Node self =
        wanted.nodes().stream()
            .filter(node -> node.key().equals(Optional.of(key)))
            .findFirst()
            .orElseThrow(() ->
                new Prompt.Missing(
                    "security.keys in the file does not have this machine's key, which is "
                        + key.hex()));
    if (wanted.nodes().stream()
        .filter(node -> node.server().isPresent())
        .findFirst()
        .equals(Optional.of(self))) {
      // A missing secret must stop the machine that is to apply the file before it changes
      // anything.
      var _ = load(DefinitionLoader.SecretFiles.ON_DISK);
    }
    var named =
        new MachineDefaults(
            self.id(), own.programs(), own.data(), Optional.empty(), own.hasCommitLibrary());
    SetupFiles target =
        files.displacing(self.server().isPresent() ? questions.displaced(files.root()) : List.of());
    ListedMachine machine = ListedMachine.of(named, target, wanted, seed);
    switch (NodeAddresses.of("the file", machine.configuration(), terminal)) {
      case NodeAddresses.Found.Bad bad -> throw new SetupRefused(bad.message());
      case NodeAddresses.Found.Good good ->
          machine.write(
              new FirstSecrets(
                      wanted, self.id(), new ClusterClient(good.http(), good.nodes()), terminal)
                  .await(founderMark()));
    }
    return self.id();
  }

  /**
   * Waits until this node is a member, and a primary serves. A new cluster needs all its voters.
   */
  private void awaitPrimary(ListedNodes nodes, NodeId self) throws SetupRefused, IOException {
    ClusterClient client = nodes.request().nodes();
    BooleanSupplier isReady =
        () ->
            client
                .status(nodes.path())
                .filter(status ->
                    status.quorum() && status.serves() && status.node(self.name()).isPresent())
                .isPresent();
    if (!isReady.getAsBoolean()) {
      terminal
          .out()
          .println(
              "Waiting for the other machines, and for a primary. Meanwhile,"
                  + " regent status shows what is missing.");
      terminal.out().flush();
      if (!Waiter.of(terminal, FirstSecrets.LIMIT).every(POLL).until(isReady)) {
        throw new SetupRefused(
            "there is no primary after an hour; see regent explain,"
                + " and then run the command again");
      }
    }
  }

  private Optional<NodeId> leader(Definition wanted, Definition current) {
    List<Node> members =
        wanted.nodes().stream()
            .filter(node ->
                node.server().isPresent()
                    && current.node(node.id()).isPresent()
                    && !arguments.all(REPLACE.name()).contains(node.id().name()))
            .toList();
    // After a rotation, no key of the file is current any more.
    return members.stream()
        .filter(node -> !ListedNodes.hasOtherKey(node, current))
        .findFirst()
        .or(() -> members.stream().findFirst())
        .map(Node::id);
  }

  private int lead(ListedNodes nodes, Definition current, Optional<FirstApplication> application)
      throws SetupRefused, IOException, Prompt.Missing {
    var _ = load(DefinitionLoader.SecretFiles.ON_DISK);
    Definition wanted = nodes.wanted();
    Optional<String> foreign = FileCommand.foreign(current, wanted);
    if (foreign.isPresent()) {
      throw new Prompt.Missing(foreign.get());
    }
    nodes.reconcile(current, arguments.all(REPLACE.name()));
    boolean isUnused = Files.exists(founderMark());
    if (!nodes.status().redundant()
        && isUnused
        && !FirstPrimary.awaitStandby(files.node(), terminal)) {
      return ExitCodes.FAILED;
    }
    if (isUnused && wanted.settings().isEmpty() && current.settings().orElseThrow().isEmpty()) {
      firstStart().applySuggestions();
    }
    int code = FileCommand.apply(Confirmation.ofProcess()).run(applyWords(isUnused), terminal);
    if (code == ExitCodes.OK && wanted.backups().ifOn().isPresent() && isUnused) {
      code = proveBackups(nodes);
    }
    if (code == ExitCodes.OK) {
      Files.deleteIfExists(founderMark());
    }
    return code == ExitCodes.OK && application.isPresent()
        ? application.get().create(files.node(), terminal)
        : code;
  }

  private List<String> applyWords(boolean isUnused) {
    List<String> words =
        new ArrayList<>(List.of(file().toAbsolutePath().toString(), "--config=" + files.node()));
    arguments
        .value(FileCommand.ALLOW.name())
        .ifPresent(effects -> words.add(FileCommand.ALLOW.name() + "=" + effects));
    if (isUnused || arguments.has(FileCommand.RESTART.name())) {
      words.add(FileCommand.RESTART.name());
    }
    return words;
  }

  /**
   * Waits for the first backup, and restores it once, so that the cluster begins with a proven one.
   */
  private int proveBackups(ListedNodes nodes) throws IOException {
    terminal.out().println("Waiting for the first backup.");
    ClusterClient client = nodes.request().nodes();
    var _ =
        Waiter.of(terminal, FIRST_BACKUP)
            .every(POLL)
            .until(() ->
                client
                    .status(nodes.path())
                    .filter(StatusView::redundant)
                    .flatMap(StatusView::backups)
                    .filter(backups -> backups.count() > 0 && backups.running().isEmpty())
                    .isPresent());
    return BackupCommands.group(Confirmation.GIVEN)
        .run(List.of("test", "--config=" + files.node()), terminal);
  }
}
