package dev.regent.simulation.bench.run;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.bench.contender.Contender;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.load.Load;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The roles of the servers before a fault, according to PostgreSQL. */
public record RolesBeforeFault(
    LabHosts stage, Contender contender, Server primary, Server standby) {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(30);
  private static final Sql.Patience PATIENCE =
      new Sql.Patience(Duration.ofSeconds(1), Duration.ofSeconds(2));

  /** Determines the roles in a system that must have exactly one primary. */
  static RolesBeforeFault of(LabHosts stage, Contender contender) {
    List<Server> primaries = awaitPrimaries(contender);
    if (primaries.size() != 1) {
      throw new DrillFailed("there are %d primaries before the fault".formatted(primaries.size()));
    }
    Server standby =
        contender.servers().stream()
            .filter(server -> !primaries.contains(server))
            .findFirst()
            .orElseThrow();
    return new RolesBeforeFault(stage, contender, primaries.getFirst(), standby);
  }

  NodeId primaryNode() {
    return primary.node();
  }

  NodeId standbyNode() {
    return standby.node();
  }

  /**
   * Returns the servers and logins for a background load. The load's clients run on the same host
   * as the client that measures the outage.
   */
  Load.Place loadPlace() {
    return new Load.Place(
        primary,
        standby,
        contender.client(),
        contender.superuser(),
        stage.programs(),
        stage.clientThreads());
  }

  /**
   * Returns the primaries, and retries while none answers, because a login can time out under full
   * load.
   */
  static List<Server> awaitPrimaries(Contender contender) {
    List<Server> found = new ArrayList<>();
    var _ = Await.holds(ANSWER_LIMIT, () -> found.addAll(primaries(contender)));
    return found;
  }

  /** Returns the servers that are not in recovery, beginning with the newest timeline. */
  public static List<Server> primaries(Contender contender) {
    return contender.servers().stream()
        .filter(server -> timeline(server, contender.superuser()).isPresent())
        .sorted(
            Comparator.comparing(
                    (Server server) -> timeline(server, contender.superuser()).orElse(0))
                .reversed())
        .toList();
  }

  /** Returns the timeline that a server writes on, or empty if it is a standby or is silent. */
  private static Optional<Integer> timeline(Server server, Login login) {
    try (Sql sql = Sql.open(server.endpoint(), login, PATIENCE)) {
      String timeline =
          sql.value(
              "SELECT CASE WHEN NOT pg_is_in_recovery() THEN"
                  + " substr(pg_walfile_name(pg_current_wal_insert_lsn()), 1, 8) END");
      return timeline.isEmpty() ? Optional.empty() : Optional.of(Integer.parseInt(timeline, 16));
    } catch (SQLException noAnswer) {
      return Optional.empty();
    }
  }
}
