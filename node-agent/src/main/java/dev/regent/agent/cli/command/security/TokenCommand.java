package dev.regent.agent.cli.command.security;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.command.Prompt;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.InputFile;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.linux.process.Failure;
import dev.regent.config.settings.AccessRole;
import dev.regent.config.settings.AccessToken;
import dev.regent.config.trust.TrustEntry;
import dev.regent.controller.http.security.LoginLinks;
import dev.regent.controller.http.security.NodeJson;
import dev.regent.controller.tls.MemberKey;
import dev.regent.controller.tls.Pem;
import dev.regent.protocol.KeyDigest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * {@code regent token NAME}: prints the configuration line for a new API token or a client
 * certificate.
 */
public final class TokenCommand extends NodeActionCommand {
  static final Option ROLE =
      Option.value(
          "--role",
          "ROLE",
          "Grant this role: reader can view the status, operator can also run commands "
              + "that cannot lose data, and admin can do everything. Required.");
  static final Option CERTIFICATE =
      Option.value(
          "--certificate", "FILE", "Use this client certificate instead of creating a token.");

  public TokenCommand() {
    super(
        new Syntax(
                "token",
                """
                Create an API token for a cluster whose configuration files you manage yourself. The
                command prints the token, which Regent does not store, and a configuration line. A
                node accepts the token once that line is under regent.cluster.security.tokens.
                """,
                List.of(ROLE, CERTIFICATE),
                "NAME")
            .withExamples("regent token monitoring --role reader"),
        "Create, list or revoke API tokens");
  }

  /** A new credential. The secret is empty for a client certificate. */
  record Draft(String name, AccessToken token, Optional<String> secret) {
    static Draft of(Arguments arguments, Terminal terminal) throws Prompt.Missing {
      List<String> names = arguments.all(Syntax.OPERANDS);
      if (names.size() != 1 || !TrustEntry.Credential.NAME.matcher(names.getFirst()).matches()) {
        throw new Prompt.Missing(
            "specify a name for the token: a letter followed by up to 39 letters, digits, _ or -");
      }
      AccessRole role = role(arguments.value(ROLE.name()).orElse(""));
      Optional<Path> certificate =
          arguments.value(CERTIFICATE.name()).map(terminal.directory()::resolve);
      if (certificate.isPresent()) {
        return new Draft(
            names.getFirst(),
            new AccessToken(role, key(certificate.get()).hex()),
            Optional.empty());
      }
      String secret = LoginLinks.newSecret();
      return new Draft(
          names.getFirst(), new AccessToken(role, AccessToken.digest(secret)), Optional.of(secret));
    }

    void showSecret(Terminal terminal) {
      if (secret.isPresent()) {
        terminal
            .err()
            .printf(
                "Give this token to %s, to save as ~/.config/regent/token. It is shown "
                    + "only once:%n",
                name);
        terminal.out().println(secret.get());
      }
    }
  }

  @Override
  int perform(Arguments arguments, Terminal terminal) throws Prompt.Missing {
    Draft draft = Draft.of(arguments, terminal);
    draft.showSecret(terminal);
    terminal
        .err()
        .printf(
            "Add this line on all nodes, under regent.cluster.security.%s:%n",
            draft.secret().isPresent() ? "tokens" : "clients");
    terminal.out().printf("%s = \"%s\"%n", draft.name(), draft.token());
    return ExitCodes.OK;
  }

  private static KeyDigest key(Path file) throws Prompt.Missing {
    try {
      return MemberKey.digest(Pem.certificates(InputFile.text(file)).getFirst().getPublicKey());
    } catch (IOException unusable) {
      throw new Prompt.Missing(
          "cannot read a PEM certificate from %s: %s".formatted(file, Failure.describe(unusable)));
    }
  }

  static AccessRole role(String word) throws Prompt.Missing {
    try {
      return NodeJson.role(word);
    } catch (NodeJson.Malformed unknown) {
      throw new Prompt.Missing("--role must be one of reader, operator, admin");
    }
  }
}
