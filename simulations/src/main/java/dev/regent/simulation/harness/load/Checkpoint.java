package dev.regent.simulation.harness.load;

import dev.regent.simulation.harness.postgres.Sql;
import java.sql.SQLException;
import java.util.List;

/** Makes the primary run checkpoints right after a bulk load. */
record Checkpoint() implements Load {
  private static final String UNDER_WAY =
      "SELECT count(*) > 0 FROM pg_stat_activity"
          + " WHERE wait_event IN ('CheckpointStart', 'CheckpointDone')";

  @Override
  public String name() {
    return "checkpoint";
  }

  @Override
  public Running begin(Place place) throws SQLException {
    try (Sql client = Sql.at(place.primary(), place.client(), Sql.Patience.LONG);
        Sql superuser = Sql.at(place.primary(), place.superuser(), Sql.Patience.LONG)) {
      superuser.run("CHECKPOINT");
      Bulk.load(client);
      LoadSession checkpoint =
          LoadSession.start(
              List.of(place.primary()),
              place.superuser(),
              sql -> sql.run("CHECKPOINT"),
              place.threads());
      return Growth.await(checkpoint, "a checkpoint is under way", superuser, UNDER_WAY);
    }
  }
}
