package dev.regent.agent.trust;

import dev.regent.agent.postgres.PostgresEngine;
import dev.regent.controller.tls.Authority;
import dev.regent.controller.tls.MemberKey;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.state.DatabaseState;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** What the {@link TrustService} needs from its daemon. */
public interface TrustedNode {
  /** One PostgreSQL server of this node. */
  interface Server {
    DatabaseName database();

    /** Returns the ledger's state, if its newest entry is known to be committed. */
    Optional<DatabaseState> committed();

    Optional<NodeReport> report();

    /** Empty for another engine than PostgreSQL. */
    Optional<PostgresEngine> engine();

    /** Returns the commands that give the signed orders the current authority's signature. */
    List<Command> ordersToSignAgain(String by);

    /** Gives a command, and returns whether the cluster has accepted it. */
    boolean isAccepted(Command command);
  }

  List<Server> servers();

  /** Returns whether no other data node has been heard from lately. */
  boolean isAlone();

  /** Presents another node key from now on. */
  void useKey(MemberKey key) throws IOException;

  /** Presents an HTTPS certificate from this authority from now on. */
  void useAuthority(Authority authority);

  /** Keeps PostgreSQL stopped while the cluster refuses this node. */
  void setExcluded(boolean excluded);

  /** Shows a problem in the status, or ends it. */
  void warn(WarningCode code, Optional<String> problem);
}
