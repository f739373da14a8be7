package dev.regent.agent.backup;

import dev.regent.protocol.command.Command;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.state.DatabaseState;
import java.util.Optional;

/** What the backups of a data node need from the rest of its daemon. */
public interface ClusterLink {
  /** The ledger's state; empty while this node has none, or has an entry not yet committed. */
  Optional<DatabaseState> committed();

  /** The agent's last look at the local server. */
  Optional<PostgresView> postgres();

  /** Gives a command to the coordinator, and waits briefly. The state shows what became of it. */
  void ask(Command command);

  /** Returns whether this node must give up the copy of a restore test (F4). */
  boolean isShortOfSpace();
}
