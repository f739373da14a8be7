package dev.regent.agent.tool.adopt;

import dev.regent.agent.daemon.LocalServer;
import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.engine.opengauss.GaussAdoption;
import dev.regent.agent.guard.GuardFiles;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Prepares a running server on this machine to be managed by the daemon. This is the work of {@code
 * regent adopt}, and is called a takeover.
 */
public sealed interface Takeover permits Adopter, GaussAdopter {
  /**
   * Returns the takeover for the configured kind of server, PostgreSQL or openGauss.
   *
   * @param role a PostgreSQL superuser that can log in through the Unix socket
   */
  static Takeover of(LocalServer local, Optional<String> role, Optional<PlannedUpgrade> upgrade)
      throws IOException, Refused {
    return switch (local.postgres().engine()) {
      case POSTGRESQL -> Adopter.of(local, role, upgrade);
      case OPENGAUSS -> {
        if (upgrade.isPresent()) {
          throw new IOException("Regent cannot upgrade openGauss; omit --upgrade-to");
        }
        yield new GaussAdopter(
            new GaussAdoption(local.engine()), new GuardFiles(local.guard()), local.database());
      }
    };
  }

  /** Reports the server's current state, what would change, and any obstacles. */
  List<Finding> survey() throws IOException;

  /**
   * Performs this node's part of the takeover, after which the daemon may start.
   *
   * @throws IOException naming the step that failed; the server keeps running
   */
  void adopt() throws IOException;

  /**
   * Returns why Regent's agent would be unable to log in to the server, or nothing if it can log
   * in.
   */
  Optional<String> refusal();
}
