package dev.regent.config.load;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import dev.regent.config.settings.check.IpAddresses;
import dev.regent.config.settings.check.ValueFormats;
import dev.regent.protocol.Endpoint;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Where the nodes of a cell answer HTTP, for commands that want to know nothing else: a tenth of
 * the time that {@link ConfigLoader} needs, most of which goes into rules for everything else.
 */
public final class HttpAddresses {
  /** That of reference.conf. */
  private static final int USUAL_PORT = 7480;

  private static final String PORT = "http-port";

  private HttpAddresses() {}

  /**
   * Reads the file and what it includes.
   *
   * @return at least one; empty when they cannot be read, for which {@link ConfigLoader} says why,
   *     and for a cell with keys, whose nodes are asked in another way
   */
  public static Optional<List<Endpoint>> read(Path file) {
    return HoconFile.read(file.toAbsolutePath()) instanceof HoconFile.Content.Parsed parsed
        ? nodes(parsed.root().toConfig())
        : Optional.empty();
  }

  private static Optional<List<Endpoint>> nodes(Config file) {
    if (file.hasPath("regent.cell.security")) {
      return Optional.empty();
    }
    List<Endpoint> found = new ArrayList<>();
    try {
      for (Config node : file.getConfigList("regent.cell.nodes")) {
        String host = node.getString("host");
        int port = node.hasPath(PORT) ? node.getInt(PORT) : USUAL_PORT;
        if (!ValueFormats.isHost(host) || !ValueFormats.isPort(port)) {
          return Optional.empty();
        }
        found.add(new Endpoint(IpAddresses.normalize(host), port));
      }
    } catch (ConfigException missingOrOfAnotherKind) {
      return Optional.empty();
    }
    return Optional.of(List.copyOf(found)).filter(all -> !all.isEmpty());
  }
}
