package dev.regent.simulation.harness.load;

import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.harness.postgres.Server;
import java.sql.SQLException;
import java.util.concurrent.ThreadFactory;

/** A background workload that runs while a fault is injected. */
public interface Load {
  /** Returns the load's name in commands, tables and files. The name must never change. */
  String name();

  /** Starts the load, and returns when it is under way. */
  Running begin(Place place) throws SQLException;

  /**
   * Returns a load that does nothing, so that only the clients that measure the fault's effect run.
   */
  static Load none() {
    return new Nothing();
  }

  /** See {@link #none}. */
  record Nothing() implements Load {
    @Override
    public String name() {
      return "none";
    }

    @Override
    public Running begin(Place place) {
      return () -> {};
    }
  }

  /** A load that continues until it is stopped, on whichever server accepts it. */
  interface Running extends AutoCloseable {
    /** Stops the load. It may be called more than once. */
    void stop();

    @Override
    default void close() {
      stop();
    }
  }

  /**
   * The servers and logins that a load uses.
   *
   * @param client an ordinary user with a database
   * @param threads creates threads on the client's host
   */
  record Place(
      Server primary,
      Server standby,
      Login client,
      Login superuser,
      PostgresBinaries programs,
      ThreadFactory threads) {}
}
