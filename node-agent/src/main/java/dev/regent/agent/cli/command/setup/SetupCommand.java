package dev.regent.agent.cli.command.setup;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.command.ParsedCommand;
import dev.regent.agent.cli.command.Prompt;
import dev.regent.agent.cli.command.change.WitnessWalCommand;
import dev.regent.agent.cli.command.node.NodeCommand;
import dev.regent.agent.cli.command.settings.SuggestSettings;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.doctor.DistributionCluster;
import dev.regent.agent.pooler.MachineKey;
import dev.regent.agent.process.Failure;
import dev.regent.agent.setup.FirstMachine;
import dev.regent.agent.setup.JoinToken;
import dev.regent.agent.setup.JoiningMachine;
import dev.regent.agent.setup.MachineDefaults;
import dev.regent.agent.setup.MachineService;
import dev.regent.agent.setup.Origin;
import dev.regent.agent.setup.SetupFiles;
import dev.regent.agent.setup.SetupRefused;
import dev.regent.config.settings.NodeRole;
import dev.regent.config.settings.check.IpAddresses;
import dev.regent.config.settings.check.ValueFormats;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Invariants;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code regent setup}: creates a secured cluster of three machines. */
public final class SetupCommand extends ParsedCommand {

  private static final Path STATE = Path.of("/var/lib/regent");
  private static final int POSTGRESQL = 5432;
  private static final String NONE = "none";

  private static final Option JOIN =
      Option.value("--join", "HOST", "Join the machine on which regent setup is waiting.");
  private static final Option DATABASE =
      Option.value(
          "--database",
          "NAME",
          "Give the database cluster this name. Used on the first machine only.");
  private static final Option VIP_OPTION =
      Option.value(
          "--vip",
          "ADDRESS",
          "Keep this virtual IP address on the primary, such as"
              + " 10.0.0.100/24. Use none if clients list both data nodes.");
  private static final Option WITNESS_WAL =
      Option.flag(
          "--witness-wal", "Also run regent witness-wal enable. Used on the first machine only.");
  private static final Option NAME =
      Option.value("--name", "NODE", "Give this node a name. The default is the host name.");
  private static final Option HOST =
      Option.value("--host", "ADDRESS", "Use this address of the machine, if it has several.");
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
  private static final Option YES =
      Option.flag("--yes", "Disable the distribution's own PostgreSQL server without asking.");

  private final Prompt answers;
  private final Path root;

  /**
   * Creates the command. {@code root} is the root of the file system: {@code /} except in tests.
   */
  public SetupCommand(Prompt answers, Path root) {
    super(
        new Syntax(
                "setup",
                """
                Create a secured cluster of two data nodes and a witness. Run the command on the
                first data node, which prints the commands to run on the other two machines. No
                machine writes anything until all three have joined, and then they start together.
                The command prompts for required values that you do not give as options.

                The command exits with 1 if the setup fails, and then leaves nothing behind. It
                also exits with 1 if there is no primary after 2 minutes, but the daemon then
                keeps trying.
                """,
                withBackupOptions(
                    DATABASE,
                    VIP_OPTION,
                    FirstPooler.FLAG,
                    FirstPooler.ADDRESS,
                    WITNESS_WAL,
                    JOIN,
                    JoinTokenPrompt.FILE,
                    NAME,
                    HOST,
                    ZoneOption.OPTION,
                    DATA,
                    PROGRAMS,
                    YES,
                    NodeCommand.CONFIG))
            .withExamples(
                "regent setup --database orders --vip 10.0.0.100/24",
                "regent setup --database orders --vip none --pooler-address 10.0.0.101/24",
                "regent setup --join 10.0.0.1",
                "regent setup --from-backup --repository /mnt/backups --original-gone"),
        "Create a secured cluster of three machines");
    this.answers = answers;
    this.root = root;
  }

  private static List<Option> withBackupOptions(Option... usual) {
    return Stream.concat(Stream.of(usual), FromBackup.OPTIONS.stream()).toList();
  }

  @Override
  protected int run(Arguments arguments, Terminal terminal) {
    if (!ZoneOption.problem(arguments).isEmpty()) {
      return usageError(ZoneOption.problem(arguments), terminal);
    }
    try {
      FromBackup.requireConsistent(arguments, arguments.has(JOIN.name()));
      MachineService service = new MachineService(root);
      SetupFiles files = files(arguments, terminal);
      MachineDefaults own = defaults(arguments);
      if (!arguments.has(JOIN.name())) {
        return finish(first(own, files, arguments, terminal), files, arguments, terminal);
      }
      return join(own, files, arguments, terminal) ? start(service, files, terminal) : ExitCodes.OK;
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

  /** Starts the first machine, and does what needs a running cluster. */
  private int finish(
      Optional<FirstPooler> pooler, SetupFiles files, Arguments arguments, Terminal terminal)
      throws IOException {
    MachineService service = new MachineService(root);
    int code = start(service, files, terminal);
    if (code != ExitCodes.OK) {
      return code;
    }
    if (!arguments.has(FromBackup.FLAG.name())) {
      applySuggestions(service, files, terminal);
    }
    return Math.max(
        pooler.map(one -> one.enable(service.hasSystemd(), files.node(), terminal)).orElse(code),
        offerWitnessWal(service, files, arguments, terminal));
  }

  private static MachineDefaults defaults(Arguments arguments) throws IOException, SetupRefused {
    return new MachineDefaults(
        MachineDefaults.name(arguments.value(NAME.name())),
        arguments.value(PROGRAMS.name()).map(Path::of),
        arguments.value(DATA.name()).map(Path::of),
        ZoneOption.of(arguments));
  }

  private SetupFiles files(Arguments arguments, Terminal terminal) {
    Path node =
        terminal
            .directory()
            .resolve(arguments.value(NodeCommand.CONFIG.name()).orElse(CommonOptions.USUAL));
    boolean isUsual = !arguments.has(NodeCommand.CONFIG.name());
    Path state = isUsual ? STATE : node.resolveSibling("state").toAbsolutePath();
    return new SetupFiles(node, state, root, List.of());
  }

  /** Returns what is left to do about the pooler. */
  private Optional<FirstPooler> first(
      MachineDefaults own, SetupFiles files, Arguments arguments, Terminal terminal)
      throws SetupRefused, IOException, InterruptedException, Prompt.Missing {
    DatabaseName database = database(arguments, terminal);
    Optional<String> vip = vip(arguments, terminal);
    InetAddress address = address(arguments, terminal);
    List<DistributionCluster> others = displaced(arguments, terminal);
    boolean isDialog = !arguments.has(VIP_OPTION.name()) && !arguments.has(FromBackup.FLAG.name());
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

  private DatabaseName database(Arguments arguments, Terminal terminal) throws Prompt.Missing {
    String name = answers.of(arguments, DATABASE, "Name of the database cluster:", terminal);
    try {
      return new DatabaseName(name);
    } catch (Invariants.InvariantViolation notOne) {
      throw new Prompt.Missing(String.valueOf(notOne.getMessage()));
    }
  }

  private Optional<String> vip(Arguments arguments, Terminal terminal) throws Prompt.Missing {
    String address =
        answers.of(
            arguments,
            VIP_OPTION,
            "Virtual IP address for the primary, such as 10.0.0.100/24, or none:",
            terminal);
    if (!address.equals(NONE) && !ValueFormats.isVip(address)) {
      throw new Prompt.Missing(
          "%s must be an IP address with a prefix length, such as 10.0.0.100/24, or none; got: %s"
              .formatted(VIP_OPTION.name(), address));
    }
    return Optional.of(address).filter(given -> !given.equals(NONE));
  }

  private InetAddress address(Arguments arguments, Terminal terminal)
      throws IOException, Prompt.Missing, SetupRefused {
    List<InetAddress> own = MachineDefaults.addresses();
    if (own.isEmpty() && !arguments.has(HOST.name())) {
      throw new SetupRefused(
          "this machine has only loopback and link-local addresses; give it an address that the"
              + " other nodes can reach");
    }
    if (own.size() == 1 && !arguments.has(HOST.name())) {
      return own.getFirst();
    }
    String known = String.join(", ", own.stream().map(IpAddresses::text).toList());
    return ownAddress(
        answers.of(
            arguments,
            HOST,
            "Address at which the other nodes reach this machine (one of %s):".formatted(known),
            terminal));
  }

  private static InetAddress ownAddress(String host)
      throws IOException, Prompt.Missing, SetupRefused {
    InetAddress address = InetAddress.getByName(host);
    MachineDefaults.requireUsable(address);
    if (!address.isLoopbackAddress() && NetworkInterface.getByInetAddress(address) == null) {
      throw new Prompt.Missing(host + " is not an address of this machine; ip address lists them");
    }
    return address;
  }

  /** Returns whether this machine has become a node. */
  private boolean join(
      MachineDefaults own, SetupFiles files, Arguments arguments, Terminal terminal)
      throws SetupRefused, IOException, Prompt.Missing {
    String first = arguments.value(JOIN.name()).orElseThrow();
    String text = JoinTokenPrompt.read(first, answers, arguments, terminal);
    if (text.strip().startsWith(MachineKey.TOKEN_PREFIX)) {
      ApplicationMachines.join(text, root, terminal);
      return false;
    }
    JoinToken token = JoinTokenPrompt.parse(text, first);
    List<DistributionCluster> others =
        token.role() == NodeRole.DATA ? displaced(arguments, terminal) : List.of();
    Optional<String> host = arguments.value(HOST.name());
    new JoiningMachine(own, files.displacing(others), terminal.out()::println)
        .join(
            first,
            token,
            host.isPresent() ? Optional.of(ownAddress(host.get())) : Optional.empty());
    return true;
  }

  /**
   * Returns the distribution's servers that must be disabled, after asking the user. They would
   * compete with Regent's server for its port.
   */
  private List<DistributionCluster> displaced(Arguments arguments, Terminal terminal)
      throws SetupRefused, Prompt.Missing {
    List<DistributionCluster> others = DistributionCluster.startedOn(POSTGRESQL, root);
    for (DistributionCluster other : others) {
      String question =
          ("This machine starts its own PostgreSQL on port %d (%s). Stop"
                  + " and disable that server? Its data is kept. [y/n]")
              .formatted(POSTGRESQL, other.configuration());
      if (!arguments.has(YES.name()) && !answers.ask(question, terminal).equalsIgnoreCase("y")) {
        throw new SetupRefused(
            "nothing was changed. To take over the running server instead, see regent help adopt");
      }
    }
    return others;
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

  private static int start(MachineService service, SetupFiles files, Terminal terminal)
      throws IOException {
    if (!service.start()) {
      terminal
          .out()
          .printf(
              "Set up. This machine has no systemd, so run this"
                  + " command under a supervisor that restarts it:%n"
                  + "  regent node --config %s%n",
              files.node());
      return ExitCodes.OK;
    }
    return FirstPrimary.await(
        files.node(),
        " Check the cluster with regent status, and admit clients with regent hba "
            + "edit.\nTo open the live page, run regent ui.",
        terminal);
  }

  private static int offerWitnessWal(
      MachineService service, SetupFiles files, Arguments arguments, Terminal terminal) {
    if (arguments.has(WITNESS_WAL.name()) && service.hasSystemd()) {
      return WitnessWalCommand.enable().run(List.of("--config=" + files.node()), terminal);
    }
    terminal
        .out()
        .println(
            "To keep commits on two machines while the standby is away, run regent "
                + "witness-wal enable.");
    return ExitCodes.OK;
  }

  /**
   * The cluster works without these settings, so a failure does not fail the setup. The standby can
   * check them only when it has its data directory.
   */
  private static void applySuggestions(
      MachineService service, SetupFiles files, Terminal terminal) {
    boolean isApplied =
        service.hasSystemd()
            && FirstPrimary.awaitStandby(files.node(), terminal)
            && new SuggestSettings()
                    .run(
                        List.of("--apply", "--config=" + files.node()),
                        terminal.printingTo(new PrintStream(OutputStream.nullOutputStream())))
                == ExitCodes.OK;
    terminal
        .out()
        .println(
            isApplied
                ? "PostgreSQL's settings fit these machines; regent settings suggest "
                    + "gives the reasons."
                : "To fit PostgreSQL's settings to these machines, run regent settings "
                    + "suggest --apply.");
  }
}
