package dev.regent.agent.cli.command.setup;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.command.ParsedCommand;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.InputFile;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.process.Failure;
import dev.regent.config.settings.AccessRole;
import dev.regent.config.settings.AccessToken;
import dev.regent.controller.tls.MemberKey;
import dev.regent.controller.tls.Pem;
import dev.regent.protocol.KeyDigest;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * {@code regent token}: creates credentials for access to a secured cluster from another machine.
 */
public final class TokenCommand extends ParsedCommand {
  private static final int BYTES = 16;
  private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{0,39}");
  private static final Option ROLE =
      Option.value(
          "--role",
          "ROLE",
          "Grant this role: reader can view the status, operator can also run commands that cannot"
              + " lose data, and admin can do everything. Required.");
  private static final Option CERTIFICATE =
      Option.value(
          "--certificate",
          "FILE",
          "Print the configuration line for this client certificate instead of creating a token.");
  private static final Syntax SYNTAX =
      new Syntax(
              "token",
              """
              Create an API token with which a user can control a secured cluster from another
              machine. The command prints the token, which Regent does not store, and a
              configuration line. The token works once that line is under
              regent.cluster.security.tokens on all nodes.
              """,
              List.of(ROLE, CERTIFICATE),
              "NAME")
          .withExamples("regent token monitoring --role reader");

  public TokenCommand() {
    super(SYNTAX, "Create an API token for remote access");
  }

  @Override
  protected int run(Arguments arguments, Terminal terminal) {
    List<String> names = arguments.all(Syntax.OPERANDS);
    if (names.size() != 1 || !NAME.matcher(names.getFirst()).matches()) {
      return usageError(
          "specify a name for the token: a letter followed by up to 39 letters, digits, _ or -",
          terminal);
    }
    Optional<AccessRole> role = arguments.value(ROLE.name()).flatMap(TokenCommand::role);
    if (role.isEmpty()) {
      return usageError("--role must be one of " + roles(), terminal);
    }
    Optional<Path> certificate =
        arguments.value(CERTIFICATE.name()).map(terminal.directory()::resolve);
    if (certificate.isPresent()) {
      return client(names.getFirst(), role.get(), certificate.get(), terminal);
    }
    byte[] secret = new byte[BYTES];
    new SecureRandom().nextBytes(secret);
    String token = HexFormat.of().formatHex(secret);
    String name = names.getFirst();
    terminal
        .err()
        .printf(
            "Give this token to %s, to save as ~/.config/regent/token. It is shown only once:%n",
            name);
    terminal.out().println(token);
    terminal.err().println("Add this line on all nodes, under regent.cluster.security.tokens:");
    terminal
        .out()
        .printf("%s = \"%s\"%n", name, new AccessToken(role.get(), AccessToken.digest(token)));
    return ExitCodes.OK;
  }

  private int client(String name, AccessRole role, Path file, Terminal terminal) {
    try {
      KeyDigest key =
          MemberKey.digest(Pem.certificates(InputFile.text(file)).getFirst().getPublicKey());
      terminal.err().println("Add this line on all nodes, under regent.cluster.security.clients:");
      terminal.out().printf("%s = \"%s\"%n", name, new AccessToken(role, key.hex()));
      return ExitCodes.OK;
    } catch (IOException unusable) {
      return usageError(
          "cannot read a PEM certificate from %s: %s".formatted(file, Failure.describe(unusable)),
          terminal);
    }
  }

  private static Optional<AccessRole> role(String word) {
    return Arrays.stream(AccessRole.values()).filter(role -> word(role).equals(word)).findFirst();
  }

  private static String roles() {
    return Arrays.stream(AccessRole.values())
        .map(TokenCommand::word)
        .collect(Collectors.joining(", "));
  }

  private static String word(AccessRole role) {
    return role.name().toLowerCase(Locale.ROOT);
  }
}
