package dev.regent.agent.backup;

import dev.regent.protocol.command.Command;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.state.DatabaseState;
import java.util.Optional;

/** What the backups of a data node need from the rest of its daemon. */
public interface ClusterLink {
  /**
   * Returns the ledger's state, or nothing while this node has none or has an uncommitted entry.
   */
  Optional<DatabaseState> committed();

  /** Returns the result of the agent's last probe of the local server. */
  Optional<PostgresView> postgres();

  /** Sends a command to the coordinator, and waits briefly. The ledger's state shows the result. */
  void ask(Command command);

  /** Returns whether this node must give up the copy of a restore test (F4). */
  boolean isShortOfSpace();
}
