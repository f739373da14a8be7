package dev.regent.simulation.bench.run;

import dev.regent.simulation.bench.contender.Contender;
import dev.regent.simulation.harness.control.RedundancyWatch;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Replication;
import dev.regent.simulation.harness.postgres.Server;
import java.sql.SQLException;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Checks that one server is primary and the other follows it, by asking only PostgreSQL. */
final class PairRedundancy implements RedundancyWatch.Check {
  private final Contender contender;
  private final BooleanSupplier clientWaits;
  private volatile String missing = "not looked yet";

  /**
   * Creates a check that queries no server while {@code clientWaits} is true. The client that
   * measures the outage is then waiting to write again, and the check's logins would delay it.
   */
  PairRedundancy(Contender contender, BooleanSupplier clientWaits) {
    this.clientWaits = clientWaits;
    this.contender = contender;
  }

  @Override
  public String missing() {
    return missing;
  }

  @Override
  public boolean holds() {
    if (clientWaits.getAsBoolean()) {
      missing = "the fault is not repaired yet";
      return false;
    }
    List<Server> primaries = RolesBeforeFault.primaries(contender);
    missing =
        primaries.size() == 1
            ? missing(primaries.getFirst())
            : "%d of the servers are primaries".formatted(primaries.size());
    return missing.isEmpty();
  }

  private String missing(Server primary) {
    List<Server> standbys =
        contender.servers().stream().filter(server -> !server.equals(primary)).toList();
    try {
      return Replication.missing(primary, standbys, contender.superuser());
    } catch (SQLException | DrillFailed failed) {
      return "PostgreSQL: " + failed.getMessage();
    }
  }
}
