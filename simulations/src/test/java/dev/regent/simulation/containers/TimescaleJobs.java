package dev.regent.simulation.containers;

import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.suite.FaultRunner;
import java.time.Duration;

/**
 * Makes the VIP client's table a hypertable, and checks that TimescaleDB's jobs run on the primary.
 * The Apache edition, which Debian ships, has a job scheduler but no policies.
 */
public final class TimescaleJobs {
  /** TimescaleDB delays a job by 5 minutes if the job was running when its server stopped. */
  private static final Duration LIMIT = Duration.ofMinutes(7);

  private static final String OFTEN = "schedule_interval => interval '5 s', if_not_exists => true";

  private final FaultRunner database;
  private final boolean hasPolicies;
  private int round;

  TimescaleJobs(FaultRunner database) {
    this.database = database;
    createHypertable(database);
    this.hasPolicies = !database.query("SHOW timescaledb.license").equals("apache");
    if (hasPolicies) {
      addPolicies();
    } else {
      System.out.println("Policies are NOT tested, because TimescaleDB's Apache edition has none.");
    }
  }

  /** Turns the table of the VIP's client into a hypertable. */
  public static void createHypertable(FaultRunner database) {
    database.query("CREATE EXTENSION IF NOT EXISTS timescaledb");
    database.query(
        "SELECT create_hypertable('writes', by_range('sequence', 500), migrate_data => true,"
            + " if_not_exists => true)");
  }

  private void addPolicies() {
    database.query(
        """
        CREATE TABLE IF NOT EXISTS readings (at timestamptz NOT NULL, round int);
        SELECT create_hypertable('readings', by_range('at', interval '1 day'),
          if_not_exists => true);
        ALTER TABLE readings SET (timescaledb.compress)
        """);
    database.query(
        """
        CREATE MATERIALIZED VIEW IF NOT EXISTS daily
        WITH (timescaledb.continuous, timescaledb.materialized_only) AS
        SELECT time_bucket('1 day', at), max(round) AS round FROM readings GROUP BY 1 WITH NO DATA
        """);
    database.query(
        """
        SELECT add_retention_policy('readings', interval '50 days', %1$s),
          add_compression_policy('readings', interval '1 day', %1$s),
          add_continuous_aggregate_policy('daily', interval '30 days', interval '1 day', %1$s)
        """
            .formatted(OFTEN));
  }

  /** Waits for the scheduler, and for each policy to do work that no earlier primary has seen. */
  void awaitRun() {
    await(
        "count(*) = 1 FROM pg_stat_activity WHERE datname = current_database()"
            + " AND application_name = 'TimescaleDB Background Worker Scheduler'");
    if (hasPolicies) {
      round++;
      database.query(
          ("INSERT INTO readings VALUES (now() - interval '100 days', %d),"
                  + " (now() - interval '%d days', %1$d)")
              .formatted(round, 3 + 2 * round));
      await("count(*) = 0 FROM readings WHERE at < now() - interval '50 days'");
      await(
          "bool_and(is_compressed) FROM timescaledb_information.chunks"
              + " WHERE hypertable_name = 'readings'");
      await("max(round) = %d FROM daily".formatted(round));
    }
  }

  /** A job can do its work and still be recorded as failed, so its errors are only printed. */
  void printErrors() {
    if (hasPolicies) {
      System.out.println(
          database.query(
              "SELECT concat('Errors of jobs: ', string_agg(DISTINCT err_message, '; '))"
                  + " FROM timescaledb_information.job_errors WHERE err_message <> ''"));
    }
  }

  private void await(String condition) {
    Await.result(LIMIT, condition, () -> database.query("SELECT " + condition), "t"::equals);
  }
}
