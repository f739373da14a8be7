package dev.regent.agent.cli;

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

/** {@code regent token}: lets somebody command a secured cell from another machine. */
final class TokenCommand extends ParsedCommand {
  private static final int BYTES = 16;
  private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{0,39}");
  private static final Option ROLE =
      Option.value(
          "--role",
          "ROLE",
          "reader: sees the status; operator: also runs the database, losing nothing; admin: all");
  private static final Option CERTIFICATE =
      Option.value(
          "--certificate", "FILE", "no token: prints the line for this client certificate");
  private static final Syntax SYNTAX =
      new Syntax(
          "token",
          """
          Makes a token by which somebody commands a secured cell from another machine. Prints the
          token, which is kept nowhere, and the line that lets it in: for cell.conf on all nodes,
          under regent.cell.security.tokens. Without the line it is worth nothing.\
          """,
          List.of(ROLE, CERTIFICATE),
          "NAME");

  TokenCommand() {
    super(SYNTAX, "makes a token, for commands from other machines");
  }

  @Override
  int run(Arguments arguments, Terminal terminal) {
    List<String> names = arguments.all(Syntax.OPERANDS);
    if (names.size() != 1 || !NAME.matcher(names.getFirst()).matches()) {
      return usageError(
          "name who is to have it, with a letter, then up to 39 letters, digits, _ and -",
          terminal);
    }
    Optional<AccessRole> role = arguments.value(ROLE.name()).flatMap(TokenCommand::role);
    if (role.isEmpty()) {
      return usageError("--role is one of " + roles(), terminal);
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
    terminal.err().printf("For %s alone, as ~/.config/regent/token; shown only now:%n", name);
    terminal.out().println(token);
    terminal.err().println("For cell.conf on all nodes, under regent.cell.security.tokens:");
    terminal
        .out()
        .printf("%s = \"%s\"%n", name, new AccessToken(role.get(), AccessToken.digest(token)));
    return ExitCodes.OK;
  }

  private int client(String name, AccessRole role, Path file, Terminal terminal) {
    try {
      KeyDigest key =
          MemberKey.digest(Pem.certificates(InputFile.text(file)).getFirst().getPublicKey());
      terminal.err().println("For cell.conf on all nodes, under regent.cell.security.clients:");
      terminal.out().printf("%s = \"%s\"%n", name, new AccessToken(role, key.hex()));
      return ExitCodes.OK;
    } catch (IOException unusable) {
      return usageError(
          "%s is no certificate in PEM: %s".formatted(file, Failure.describe(unusable)), terminal);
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
