package dev.regent.agent.cli.client;

import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.syntax.InputFile;
import dev.regent.agent.daemon.security.NodeKey;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.NodeRole;
import dev.regent.config.settings.NodeSettings;
import dev.regent.controller.tls.MemberTls;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The credentials for a secured cluster: this machine's key, which only root can read, an API
 * token, or both.
 */
record Credentials(Optional<MemberTls> key, Optional<String> token) {
  /** The environment variable that names the API token's file. */
  static final String ENVIRONMENT = "REGENT_TOKEN_FILE";

  /**
   * Finds the credentials that this user has.
   *
   * @throws IOException with a message for the operator, if there are no usable ones
   */
  static Credentials find(LoadResult.Loaded settings, Terminal terminal) throws IOException {
    Optional<String> token = token(terminal);
    boolean isRoots = Files.isReadable(NodeKey.file(settings.local()));
    if (!isRoots && token.isEmpty()) {
      throw new IOException(
          "the cluster is secured; run the command as root on one of its nodes, or save an API"
              + " token in ~/.config/regent/token or in the file that "
              + ENVIRONMENT
              + " names (an administrator creates one with regent token)");
    }
    // A data node's key has every permission, so it needs no token.
    boolean needsToken = !isRoots || settings.local().postgres().isEmpty();
    return new Credentials(
        isRoots ? NodeKey.tls(settings, (who, key) -> {}) : Optional.empty(),
        token.filter(_ -> needsToken));
  }

  private static Optional<String> token(Terminal terminal) throws IOException {
    Map<String, String> environment = terminal.environment();
    String named = environment.getOrDefault(ENVIRONMENT, "");
    if (!named.isEmpty()) {
      return Optional.of(InputFile.token(terminal.directory().resolve(named)));
    }
    Path usual = terminal.personal("token");
    return Files.exists(usual) ? Optional.of(InputFile.token(usual)) : Optional.empty();
  }

  /**
   * Returns how to reach each node, except those that {@code regent security exclude} has locked
   * out. If an API token is used, witnesses are left out too, because an attacker who controls a
   * witness could steal the token.
   */
  Map<URI, HttpTransport.Way> ways(LoadResult.Loaded settings) {
    Map<URI, HttpTransport.Way> ways = new LinkedHashMap<>();
    for (NodeSettings node : settings.cluster().nodes()) {
      if ((token.isPresent() && node.role() == NodeRole.WITNESS)
          || settings.cluster().isExcluded(node.id())) {
        continue;
      }
      ways.put(
          URI.create("https://" + node.httpsEndpoint()),
          new HttpTransport.Way(
              node,
              key.map(own -> own.socketsTo(node.id()))
                  .orElseGet(() ->
                      MemberTls.visiting(
                          settings.cluster().security().orElseThrow().validKeys(node.id())
                              ::contains))));
    }
    return ways;
  }
}
