package dev.regent.agent.cli.command.setup;

import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.command.Prompt;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.tool.doctor.DistributionCluster;
import dev.regent.agent.tool.setup.MachineDefaults;
import dev.regent.agent.tool.setup.SetupRefused;
import dev.regent.config.settings.check.IpAddresses;
import dev.regent.config.settings.check.ValueFormats;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Invariants;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The values that {@code regent setup} takes from its options, or else asks the operator for. */
record SetupQuestions(Prompt answers, Arguments arguments, Terminal terminal) {
  static final Option DATABASE =
      Option.value(
          "--database",
          "NAME",
          "Give the database cluster this name. Used on the first machine only.");
  static final Option VIP =
      Option.value(
          "--vip",
          "ADDRESS",
          "Keep this virtual IP address on the primary, such as"
              + " 10.0.0.100/24. Use none if clients list both data nodes.");
  static final Option HOST =
      Option.value("--host", "ADDRESS", "Use this address of the machine, if it has several.");
  static final Option YES =
      Option.flag("--yes", "Disable the distribution's own PostgreSQL server without asking.");

  private static final int POSTGRESQL = 5432;
  private static final String NONE = "none";

  DatabaseName database() throws Prompt.Missing {
    String name = answers.of(arguments, DATABASE, "Name of the database cluster:", terminal);
    try {
      return new DatabaseName(name);
    } catch (Invariants.InvariantViolation notOne) {
      throw new Prompt.Missing(String.valueOf(notOne.getMessage()));
    }
  }

  Optional<String> vip() throws Prompt.Missing {
    String address =
        answers.of(
            arguments,
            VIP,
            "Virtual IP address for the primary, such as 10.0.0.100/24, or none:",
            terminal);
    if (!address.equals(NONE) && !ValueFormats.isVip(address)) {
      throw new Prompt.Missing(
          "%s must be an IP address with a prefix length, such as 10.0.0.100/24, or none; got: %s"
              .formatted(VIP.name(), address));
    }
    return Optional.of(address).filter(given -> !given.equals(NONE));
  }

  InetAddress address() throws IOException, Prompt.Missing, SetupRefused {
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

  /**
   * Returns the address that was given with {@code --host}, if any. It does not prompt, because a
   * joining machine can find its own address.
   */
  Optional<InetAddress> givenAddress() throws IOException, Prompt.Missing, SetupRefused {
    Optional<String> host = arguments.value(HOST.name());
    return host.isPresent() ? Optional.of(ownAddress(host.get())) : Optional.empty();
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

  /**
   * Returns the PostgreSQL servers that the Linux distribution's packages start on port 5432. They
   * must be disabled, because they would compete with Regent's server for that port. The user must
   * agree to this for each server, at a prompt or with {@code --yes}.
   */
  List<DistributionCluster> displaced(Path root) throws SetupRefused, Prompt.Missing {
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
}
