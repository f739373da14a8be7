package dev.regent.agent.cli.command.setup;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.command.ParsedCommand;
import dev.regent.agent.cli.command.Prompt;
import dev.regent.agent.cli.command.change.PoolerCommand;
import dev.regent.agent.cli.command.node.NodeCommand;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.service.pooler.MachineKey;
import dev.regent.agent.tool.doctor.DistributionCluster;
import dev.regent.agent.tool.setup.FirstMachine;
import dev.regent.agent.tool.setup.JoinToken;
import dev.regent.agent.tool.setup.JoiningMachine;
import dev.regent.agent.tool.setup.MachineDefaults;
import dev.regent.agent.tool.setup.MachineService;
import dev.regent.agent.tool.setup.Origin;
import dev.regent.agent.tool.setup.SetupFiles;
import dev.regent.agent.tool.setup.SetupRefused;
import dev.regent.config.settings.NodeRole;
import dev.regent.config.settings.check.IpAddresses;
import dev.regent.protocol.DatabaseName;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code regent setup}: creates a secured cluster of three machines. */
public final class SetupCommand extends ParsedCommand {
  private static final String DESCRIPTION =
      """
      Create a secured cluster of two data nodes and a witness. Run the command on the
      first data node, which prints the commands to run on the other two machines. No
      machine writes anything until all three have joined, and then they start together.
      The command prompts for required values that you do not give as options.

      With --file, run the same command on every machine instead. It needs no tokens,
      adds the nodes that are missing, applies the file, and can be repeated.

      The command exits with 1 if the setup fails, and then leaves nothing behind. It
      also exits with 1 if there is no primary after 2 minutes, but the daemon then
      keeps trying.
      """;

  private static final Path STATE = Path.of("/var/lib/regent");

  private static final Option JOIN =
      Option.value("--join", "HOST", "Join the machine on which regent setup is waiting.");
  private static final Option NAME =
      Option.value("--name", "NODE", "Give this node a name. The default is the host name.");
  private static final Option DATA =
      Option.value(
          "--data-directory",
          "DIRECTORY",
          "Store the data in this directory, which must be empty or missing."
              + " The default is /var/lib/postgresql/regent/DATABASE, or"
              + " /var/lib/pgsql/regent/DATABASE"
              + " on Red Hat systems.");
  private static final Option PROGRAMS =
      Option.value(
          "--bin-directory",
          "DIRECTORY",
          "Use the PostgreSQL binaries in this directory. The default"
              + " is the newest version that is installed.");

  private static final Option WITHOUT_LIBRARY =
      Option.flag(
          "--without-commit-library",
          "Accept binaries that cannot load the commit library. A failover can then lose"
              + " canceled commits.");

  private final Prompt answers;
  private final Path root;

  /**
   * Creates the command. {@code root} is the root of the file system: {@code /} except in tests.
   */
  public SetupCommand(Prompt answers, Path root) {
    super(
        new Syntax(
                "setup",
                DESCRIPTION,
                withBackupOptions(
                    SetupQuestions.DATABASE,
                    SetupQuestions.VIP,
                    FirstPooler.FLAG,
                    FirstPooler.ADDRESS,
                    PoolerCommand.ACCEPT_OUTDATED,
                    FirstStart.WITNESS_WAL,
                    FirstApplication.NAME,
                    FirstApplication.NETWORK,
                    JOIN,
                    JoinTokenPrompt.FILE,
                    NAME,
                    SetupQuestions.HOST,
                    ZoneOption.OPTION,
                    DATA,
                    PROGRAMS,
                    WITHOUT_LIBRARY,
                    SetupQuestions.YES,
                    NodeCommand.CONFIG))
            .withExamples(
                "regent setup --database orders --vip 10.0.0.100/24",
                "regent setup --database orders --vip none --pooler-address 10.0.0.101/24",
                "regent setup --join 10.0.0.1",
                "regent setup --file shop.conf --application shop",
                "regent setup --from-backup --repository /mnt/backups --original-gone"),
        "Create a secured cluster of three machines");
    this.answers = answers;
    this.root = root;
  }

  private static List<Option> withBackupOptions(Option... usual) {
    return Stream.of(List.of(usual), FileSetup.OPTIONS, FromBackup.OPTIONS)
        .flatMap(List::stream)
        .toList();
  }

  @Override
  protected int run(Arguments arguments, Terminal terminal) {
    if (!ZoneOption.problem(arguments).isEmpty()) {
      return usageError(ZoneOption.problem(arguments), terminal);
    }
    try {
      return setUp(arguments, terminal);
    } catch (Prompt.Missing missing) {
      return usageError(String.valueOf(missing.getMessage()), terminal);
    } catch (AccessDeniedException denied) {
      terminal
          .err()
          .printf(
              "regent setup: permission denied for %s; run the command as root%n",
              denied.getFile());
      return ExitCodes.FAILED;
    } catch (SetupRefused | IOException refused) {
      terminal.err().println("regent setup: " + Failure.describe(refused));
      return ExitCodes.FAILED;
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return ExitCodes.FAILED;
    }
  }

  private int setUp(Arguments arguments, Terminal terminal)
      throws SetupRefused, IOException, InterruptedException, Prompt.Missing {
    requireFitting(arguments);
    FromBackup.requireConsistent(arguments, arguments.has(JOIN.name()));
    SetupFiles files = files(arguments, terminal, root);
    MachineService service = new MachineService(root);
    if (arguments.has(FileSetup.FILE.name())) {
      // The file names this machine, by its key.
      arguments.add(NAME.name(), KeyCommand.UNNAMED);
      return new FileSetup(arguments, terminal, files, service)
          .run(defaults(arguments), new SetupQuestions(answers, arguments, terminal));
    }
    MachineDefaults own = defaults(arguments);
    FirstStart start = new FirstStart(service, files, terminal);
    if (arguments.has(JOIN.name())) {
      Optional<NodeRole> role = join(own, files, arguments, terminal);
      return role.isPresent() ? start.start(role.get()) : ExitCodes.OK;
    }
    Optional<FirstApplication> application = FirstApplication.of(arguments);
    if (application.isPresent() && !service.hasSystemd()) {
      throw new Prompt.Missing(
          "--application needs systemd, which starts the daemon; use --file instead");
    }
    return start.startFirst(first(own, files, arguments, terminal), arguments, application);
  }

  /** Refuses an option that would be ignored. */
  private static void requireFitting(Arguments arguments) throws Prompt.Missing {
    boolean hasFile = arguments.has(FileSetup.FILE.name());
    Stream<Option> unfit =
        hasFile
            ? Stream.of(
                SetupQuestions.DATABASE,
                SetupQuestions.VIP,
                SetupQuestions.HOST,
                FirstPooler.FLAG,
                FirstPooler.ADDRESS,
                PoolerCommand.ACCEPT_OUTDATED,
                FirstStart.WITNESS_WAL,
                JOIN,
                JoinTokenPrompt.FILE,
                NAME,
                ZoneOption.OPTION,
                FromBackup.FLAG)
            : FileSetup.OPTIONS.stream();
    Optional<Option> given = unfit.filter(option -> arguments.has(option.name())).findFirst();
    if (given.isPresent()) {
      throw new Prompt.Missing(
          given.get().name() + (hasFile ? " cannot be used with --file" : " needs --file"));
    }
    if (arguments.has(JOIN.name()) && arguments.has(FirstApplication.NAME.name())) {
      throw new Prompt.Missing("--application is for the first machine; omit it with --join");
    }
  }

  private static MachineDefaults defaults(Arguments arguments) throws IOException, SetupRefused {
    return new MachineDefaults(
        MachineDefaults.name(arguments.value(NAME.name())),
        arguments.value(PROGRAMS.name()).map(Path::of),
        arguments.value(DATA.name()).map(Path::of),
        ZoneOption.of(arguments),
        !arguments.has(WITHOUT_LIBRARY.name()));
  }

  static SetupFiles files(Arguments arguments, Terminal terminal, Path root) {
    Path node =
        terminal
            .directory()
            .resolve(arguments.value(NodeCommand.CONFIG.name()).orElse(CommonOptions.USUAL));
    boolean isUsual = !arguments.has(NodeCommand.CONFIG.name());
    Path state = isUsual ? STATE : node.resolveSibling("state").toAbsolutePath();
    return new SetupFiles(node, state, root, List.of());
  }

  /**
   * Sets up the first machine. Returns the pooler's setup, which can be done only once the daemon
   * runs, or nothing if a restored cluster already has its pooler and needs no new address for it.
   */
  private Optional<FirstPooler> first(
      MachineDefaults own, SetupFiles files, Arguments arguments, Terminal terminal)
      throws SetupRefused, IOException, InterruptedException, Prompt.Missing {
    SetupQuestions questions = new SetupQuestions(answers, arguments, terminal);
    DatabaseName database = questions.database();
    Optional<String> vip = questions.vip();
    InetAddress address = questions.address();
    List<DistributionCluster> others = questions.displaced(root);
    boolean isDialog =
        !arguments.has(SetupQuestions.VIP.name()) && !arguments.has(FromBackup.FLAG.name());
    var pooler =
        FirstPooler.of(arguments, vip, Optional.of(answers).filter(_ -> isDialog), terminal);
    var machine =
        new FirstMachine(own, files.displacing(others), database, vip, terminal.out()::println);
    FromBackup.Gather gather =
        origin -> machine.run(address, origin, tokens -> show(address, tokens, terminal));
    if (arguments.has(FromBackup.FLAG.name())) {
      boolean hasPooler = new FromBackup(answers, terminal).run(machine, arguments, gather);
      return hasPooler ? pooler.afterRestore() : Optional.of(pooler);
    }
    gather.run(Origin.empty());
    return Optional.of(pooler);
  }

  /**
   * Joins a cluster. Returns the role of the node that this machine has become, or nothing if the
   * join token was for an application machine, which runs only a local PgBouncer for its
   * applications and is not a node (see {@link ApplicationMachines}).
   */
  private Optional<NodeRole> join(
      MachineDefaults own, SetupFiles files, Arguments arguments, Terminal terminal)
      throws SetupRefused, IOException, Prompt.Missing {
    String first = arguments.value(JOIN.name()).orElseThrow();
    String text = JoinTokenPrompt.read(first, answers, arguments, terminal);
    if (text.strip().startsWith(MachineKey.TOKEN_PREFIX)) {
      ApplicationMachines.join(text, root, terminal);
      return Optional.empty();
    }
    JoinToken token = JoinTokenPrompt.parse(text, first);
    SetupQuestions questions = new SetupQuestions(answers, arguments, terminal);
    List<DistributionCluster> others =
        token.role() == NodeRole.DATA ? questions.displaced(root) : List.of();
    new JoiningMachine(own, files.displacing(others), terminal.out()::println)
        .join(first, token, questions.givenAddress());
    return Optional.of(token.role());
  }

  private static void show(InetAddress address, List<JoinToken> tokens, Terminal terminal) {
    String command = "regent setup --join " + IpAddresses.text(address);
    terminal.out().println();
    for (JoinToken token : tokens) {
      boolean data = token.role() == NodeRole.DATA;
      terminal
          .out()
          .printf(
              "%s%n  %s%nand paste this join token:%n  %s%n%n",
              data ? "On the second data node, run:" : "On the witness, run:",
              command,
              token.text());
    }
    terminal
        .out()
        .println(
            "Keep the data-node token secret: it grants access"
                + " to all data. Waiting for both machines.");
    terminal.out().flush();
  }
}
