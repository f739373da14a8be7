package dev.regent.agent.adopt;

import dev.regent.agent.daemon.LocalServer;
import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.guard.GuardFiles;
import dev.regent.agent.opengauss.GaussAdoption;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Readies one server of this machine, which runs, for its daemon. */
public sealed interface Takeover permits Adopter, GaussAdopter {
  /**
   * Of the configured engine.
   *
   * @param role a superuser of PostgreSQL who may log in by the unix socket
   */
  static Takeover of(LocalServer local, Optional<String> role, Optional<PlannedUpgrade> upgrade)
      throws IOException, Refused {
    return switch (local.postgres().engine()) {
      case POSTGRESQL -> Adopter.of(local, role, upgrade);
      case OPENGAUSS -> {
        if (upgrade.isPresent()) {
          throw new IOException("Regent cannot upgrade openGauss; omit --upgrade-to");
        }
        yield new GaussAdopter(new GaussAdoption(local.engine()), new GuardFiles(local.guard()));
      }
    };
  }

  /** What is there, what would change, and what stands in the way. */
  List<Finding> survey() throws IOException;

  /**
   * The takeover's part on this node. The daemon may start after it.
   *
   * @throws IOException naming the step that failed; the server goes on as it was
   */
  void adopt() throws IOException;

  /** Why the agent would not be let in; empty when it would. */
  Optional<String> refusal();
}
