package dev.regent.agent.cli.command.setup;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.command.Prompt;
import dev.regent.agent.cli.command.change.PoolerCommand;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.linux.address.Subnets;
import dev.regent.agent.service.pooler.PgBouncerFixes;
import dev.regent.agent.service.pooler.PgBouncerProgram;
import dev.regent.config.settings.VipSettings;
import dev.regent.controller.role.command.PoolerRules;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Enables the pooler of a new cluster at the end of {@code regent setup}, if the operator asked for
 * it.
 */
record FirstPooler(boolean isWanted, Optional<String> address, boolean acceptsOutdated) {
  static final Option FLAG =
      Option.flag("--pooler", "Also run regent pooler enable. Used on the first machine only.");
  static final Option ADDRESS =
      Option.value(
          "--pooler-address",
          "ADDRESS",
          "Also enable the pooler, with this virtual IP address for applications, such as"
              + " 10.0.0.101/24. Used on the first machine only.");

  private static final String NONE = "none";

  /**
   * Reads the options, and refuses an address that this machine could not hold.
   *
   * @param prompt for asking the user about the address; present only if the user has answered the
   *     other questions interactively
   */
  static FirstPooler of(
      Arguments arguments, Optional<String> vip, Optional<Prompt> prompt, Terminal terminal)
      throws Prompt.Missing {
    boolean acceptsOutdated = arguments.has(PoolerCommand.ACCEPT_OUTDATED.name());
    Optional<String> address =
        arguments
            .value(ADDRESS.name())
            .or(() ->
                prompt.filter(_ -> isUsable(acceptsOutdated)).flatMap(one -> ask(one, terminal)))
            .filter(given -> !given.equals(NONE));
    Optional<String> problem =
        address.flatMap(given -> PoolerRules.malformed(given).or(() -> obstacle(given, vip)));
    boolean isWanted = address.isPresent() || arguments.has(FLAG.name());
    if (problem.isEmpty() && isWanted && !acceptsOutdated) {
      problem = PgBouncerFixes.refusal();
    }
    if (problem.isPresent()) {
      throw new Prompt.Missing(problem.get());
    }
    return new FirstPooler(isWanted, address, acceptsOutdated);
  }

  private static boolean isUsable(boolean acceptsOutdated) {
    return PgBouncerProgram.problem().isEmpty()
        && (acceptsOutdated || PgBouncerFixes.missing().isEmpty());
  }

  /**
   * Asks for the pooler's address. A missing answer means no address, because scripts that supply
   * the other answers may not expect this question.
   */
  private static Optional<String> ask(Prompt prompt, Terminal terminal) {

    try {
      return Optional.of(
          prompt.ask(
              "Virtual IP address for applications, which reach the pooler there, such as"
                  + " 10.0.0.101/24 [none]:",
              terminal));
    } catch (Prompt.Missing noAnswer) {
      return Optional.empty();
    }
  }

  private static Optional<String> obstacle(String address, Optional<String> vip) {
    InetAddress host = host(address);
    try {
      if (vip.map(FirstPooler::host).equals(Optional.of(host))) {
        return Optional.of(
            "the pooler's address must differ from the VIP, which follows the primary");
      }
      if (NetworkInterface.getByInetAddress(host) != null) {
        return Optional.of(
            address + " is an address of this machine; choose an unused address for the pooler");
      }
      var _ = Subnets.deviceFor(address);
      return PgBouncerProgram.problem();
    } catch (IOException elsewhere) {
      return Optional.of(String.valueOf(elsewhere.getMessage()));
    }
  }

  private static InetAddress host(String address) {
    return InetAddress.ofLiteral(VipSettings.host(address));
  }

  /**
   * Returns what remains to be set up if the cluster was restored from a backup in which the pooler
   * was already enabled. Only the pooler's address can be missing then, so the result is empty
   * unless an address was given.
   */
  Optional<FirstPooler> afterRestore() {
    return Optional.of(this).filter(_ -> address.isPresent());
  }

  /**
   * Enables the pooler if it is wanted and the daemon runs. Otherwise it prints the command that
   * enables the pooler. Returns the exit code.
   */
  int enable(boolean daemonRuns, Path configuration, Terminal terminal) {
    if (isWanted && daemonRuns) {
      List<String> words = new ArrayList<>(List.of("--config=" + configuration));
      address.ifPresent(text -> words.add("--address=" + text));
      if (acceptsOutdated) {
        words.add(PoolerCommand.ACCEPT_OUTDATED.name());
      }
      return PoolerCommand.enable().run(words, terminal);
    }
    terminal
        .out()
        .printf(
            "For switchovers that applications do not notice, run regent pooler enable%s.%n",
            address.map(" --address "::concat).orElse(""));
    return ExitCodes.OK;
  }
}
