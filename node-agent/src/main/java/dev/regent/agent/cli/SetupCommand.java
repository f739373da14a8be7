package dev.regent.agent.cli;

import dev.regent.agent.doctor.DistributionCluster;
import dev.regent.agent.setup.FirstMachine;
import dev.regent.agent.setup.JoinToken;
import dev.regent.agent.setup.JoiningMachine;
import dev.regent.agent.setup.MachineService;
import dev.regent.agent.setup.OwnMachine;
import dev.regent.agent.setup.SetupFiles;
import dev.regent.agent.setup.SetupRefused;
import dev.regent.config.settings.NodeRole;
import dev.regent.config.settings.Texts;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Invariants;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/** {@code regent setup}: three machines become a secured cell. */
final class SetupCommand extends ParsedCommand {

  private static final Path STATE = Path.of("/var/lib/regent");
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int POSTGRESQL = 5432;
  private static final String NONE = "none";
  private static final Pattern VIP = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}/\\d{1,2}");

  private static final Option JOIN =
      Option.value("--join", "HOST", "joins the machine on which regent setup waits");
  private static final Option DATABASE =
      Option.value("--database", "NAME", "how the database is to be called, on the first machine");
  private static final Option VIP_OPTION =
      Option.value(
          "--vip", "ADDRESS", "always on the primary, as 10.0.0.100/24; none: clients know both");
  static final Option TOKEN =
      Option.value("--token-file", "FILE", "holds the token; default: it is asked for");
  private static final Option NAME =
      Option.value("--name", "NODE", "this machine's node; default: as the host is called");
  private static final Option HOST =
      Option.value("--host", "ADDRESS", "this machine's address, where it has several");
  private static final Option DATA =
      Option.value(
          "--data-directory",
          "DIRECTORY",
          "empty or missing; default: /var/lib/postgresql/regent/DATABASE");
  private static final Option PROGRAMS =
      Option.value(
          "--bin-directory", "DIRECTORY", "PostgreSQL's programs; default: the newest of Debian's");
  private static final Option YES =
      Option.flag("--yes", "switches off the distribution's own PostgreSQL without asking");

  private final Answers answers;
  private final Path root;

  /** {@code root} is where the machine's own files are: {@code /}. */
  SetupCommand(Answers answers, Path root) {
    super(
        new Syntax(
            "setup",
            """
            Makes a secured cell of two machines with PostgreSQL and a witness: regent setup on the
            first one, which says what to do on the others. They write nothing before all are there,
            and start together. What is not given as an option is asked for.\
            """,
            List.of(
                DATABASE,
                VIP_OPTION,
                JOIN,
                TOKEN,
                NAME,
                HOST,
                DATA,
                PROGRAMS,
                YES,
                NodeCommand.CONFIG)),
        "makes a cell of three machines");
    this.answers = answers;
    this.root = root;
  }

  @Override
  int run(Arguments arguments, Terminal terminal) {
    try {
      MachineService service = new MachineService(root);
      SetupFiles files = files(arguments, terminal);
      OwnMachine own =
          new OwnMachine(
              OwnMachine.name(arguments.value(NAME.name())),
              arguments.value(PROGRAMS.name()).map(Path::of),
              arguments.value(DATA.name()).map(Path::of));
      if (arguments.has(JOIN.name())) {
        join(own, files, arguments, terminal);
      } else {
        first(own, files, arguments, terminal);
      }
      return start(service, files, terminal);
    } catch (Answers.Missing missing) {
      return usageError(String.valueOf(missing.getMessage()), terminal);
    } catch (AccessDeniedException denied) {
      terminal
          .err()
          .printf("regent setup: no right to write %s; run it as root%n", denied.getFile());
      return ExitCodes.FAILED;
    } catch (SetupRefused | IOException refused) {
      terminal.err().println("regent setup: " + Failure.describe(refused));
      return ExitCodes.FAILED;
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return ExitCodes.FAILED;
    }
  }

  private SetupFiles files(Arguments arguments, Terminal terminal) {
    Path node =
        terminal
            .directory()
            .resolve(arguments.value(NodeCommand.CONFIG.name()).orElse(Shared.USUAL));
    boolean isUsual = !arguments.has(NodeCommand.CONFIG.name());
    Path state = isUsual ? STATE : node.resolveSibling("state").toAbsolutePath();
    return new SetupFiles(node, state, root, List.of());
  }

  private void first(OwnMachine own, SetupFiles files, Arguments arguments, Terminal terminal)
      throws SetupRefused, IOException, InterruptedException, Answers.Missing {
    DatabaseName database = database(arguments, terminal);
    Optional<String> vip = vip(arguments, terminal);
    InetAddress address = address(arguments, terminal);
    List<DistributionCluster> others = displaced(arguments, terminal);
    new FirstMachine(own, files.displacing(others), database, vip, terminal.out()::println)
        .run(address, tokens -> show(address, tokens, terminal));
  }

  private DatabaseName database(Arguments arguments, Terminal terminal) throws Answers.Missing {
    String name = answers.of(arguments, DATABASE, "How is the database to be called?", terminal);
    try {
      return new DatabaseName(name);
    } catch (Invariants.InvariantViolation notOne) {
      throw new Answers.Missing(String.valueOf(notOne.getMessage()));
    }
  }

  private Optional<String> vip(Arguments arguments, Terminal terminal) throws Answers.Missing {
    String address =
        answers.of(
            arguments,
            VIP_OPTION,
            "An address that always leads to the primary, as 10.0.0.100/24, or none:",
            terminal);
    if (!address.equals(NONE) && !(VIP.matcher(address).matches() && Texts.isVip(address))) {
      throw new Answers.Missing(
          "%s is an IPv4 address with its prefix length, as 10.0.0.100/24, or none; got: %s"
              .formatted(VIP_OPTION.name(), address));
    }
    return Optional.of(address).filter(given -> !given.equals(NONE));
  }

  private InetAddress address(Arguments arguments, Terminal terminal)
      throws IOException, Answers.Missing {
    List<InetAddress> own = OwnMachine.addresses();
    if (own.size() == 1 && !arguments.has(HOST.name())) {
      return own.getFirst();
    }
    String known = String.join(", ", own.stream().map(InetAddress::getHostAddress).toList());
    return ownAddress(
        answers.of(
            arguments,
            HOST,
            "By which address do the others reach this machine? It has %s:".formatted(known),
            terminal));
  }

  private static InetAddress ownAddress(String host) throws IOException, Answers.Missing {
    InetAddress address = InetAddress.getByName(host);
    if (!address.isLoopbackAddress() && NetworkInterface.getByInetAddress(address) == null) {
      throw new Answers.Missing(host + " is no address of this machine; ip address shows them");
    }
    return address;
  }

  private void join(OwnMachine own, SetupFiles files, Arguments arguments, Terminal terminal)
      throws SetupRefused, IOException, Answers.Missing {
    String first = arguments.value(JOIN.name()).orElseThrow();
    JoinToken token = token(first, answers, arguments, terminal);
    List<DistributionCluster> others =
        token.role() == NodeRole.DATA ? displaced(arguments, terminal) : List.of();
    Optional<String> host = arguments.value(HOST.name());
    new JoiningMachine(own, files.displacing(others), terminal.out()::println)
        .join(
            first,
            token,
            host.isPresent() ? Optional.of(ownAddress(host.get())) : Optional.empty());
  }

  /** Two servers cannot have one port, and only Regent may start its own. */
  private List<DistributionCluster> displaced(Arguments arguments, Terminal terminal)
      throws SetupRefused, Answers.Missing {
    List<DistributionCluster> others = DistributionCluster.startedOn(POSTGRESQL, root);
    for (DistributionCluster other : others) {
      String question =
          ("This machine starts a PostgreSQL of its own at port %d, %s. Stop it, and start it no"
                  + " more? Its data stays. [y/n]")
              .formatted(POSTGRESQL, other.configuration());
      if (!arguments.has(YES.name()) && !answers.ask(question, terminal).equalsIgnoreCase("y")) {
        throw new SetupRefused(
            "nothing was changed. To take that PostgreSQL over as it runs: regent help adopt");
      }
    }
    return others;
  }

  private static void show(InetAddress address, List<JoinToken> tokens, Terminal terminal) {
    String command = "regent setup --join " + address.getHostAddress();
    terminal.out().println();
    for (JoinToken token : tokens) {
      boolean data = token.role() == NodeRole.DATA;
      terminal
          .out()
          .printf(
              "%s%n  %s%nand paste%n  %s%n%n",
              data ? "On the second machine with PostgreSQL:" : "On the witness:",
              command,
              token.text());
    }
    terminal.out().println("Whoever has the first one gets the whole database. Waiting for both.");
    terminal.out().flush();
  }

  private static int start(MachineService service, SetupFiles files, Terminal terminal)
      throws IOException {
    if (!service.start()) {
      terminal
          .out()
          .printf(
              "Set up. There is no systemd here; let something start this whenever it ends:%n"
                  + "  regent node --config %s%n",
              files.node());
      return ExitCodes.OK;
    }
    terminal.out().println("started; waiting for a primary");
    terminal
        .out()
        .println(
            awaitPrimary(files.node(), terminal)
                .map(
                    "%s is the primary. Next: regent status, and regent hba edit for clients"
                        ::formatted)
                .orElse("no primary yet; regent explain says what the cell waits for"));
    return ExitCodes.OK;
  }

  private static Optional<String> awaitPrimary(Path file, Terminal terminal) {
    Optional<String> primary = Optional.empty();
    if (Addresses.configured(file.toString(), file, terminal)
        instanceof Addresses.Found.Good found) {
      Nodes nodes = new Nodes(found.http(), found.nodes());
      long end = terminal.nanoTime().getAsLong() + PATIENCE.toNanos();
      while (primary.isEmpty() && terminal.nanoTime().getAsLong() < end) {
        // Each question costs the daemons a handshake, while they are busy starting.
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
        primary =
            nodes.read(Nodes.BASE).stream()
                .flatMap(read -> read.json().objects("databases").stream())
                .flatMap(one -> one.text("primary").stream())
                .findFirst();
      }
    }
    return primary;
  }

  static JoinToken token(String first, Answers answers, Arguments arguments, Terminal terminal)
      throws IOException, Answers.Missing {
    Optional<String> file = arguments.value(TOKEN.name());
    String text =
        file.isPresent()
            ? InputFile.token(terminal.directory().resolve(file.get()))
            : answers.ask("Paste what %s shows for this machine:".formatted(first), terminal);
    return JoinToken.parse(text)
        .orElseThrow(() ->
            new Answers.Missing(
                "that is no token; %s shows one for each machine, from data- or witness- to"
                        .formatted(first)
                    + " its end"));
  }
}
