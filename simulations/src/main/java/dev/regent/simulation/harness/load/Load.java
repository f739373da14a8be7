package dev.regent.simulation.harness.load;

import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.harness.postgres.Server;
import java.sql.SQLException;
import java.util.concurrent.ThreadFactory;

/** What clients and servers have to do besides, while a fault strikes. */
public interface Load {
  /** Its name on command lines, in tables and files; stays the same for ever. */
  String name();

  /** Begins it, and returns when it is under way. */
  Running begin(Place place) throws SQLException;

  /** None but the writers that measure. */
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

  /** It goes on until it is stopped, on whichever server lets it in. */
  interface Running extends AutoCloseable {
    /** Ends it; may be called again. */
    void stop();

    @Override
    default void close() {
      stop();
    }
  }

  /**
   * Whom it is for.
   *
   * @param client an ordinary user with a database
   * @param threads makes threads on the client's host
   */
  record Place(
      Server primary,
      Server standby,
      Login client,
      Login superuser,
      PostgresBinaries programs,
      ThreadFactory threads) {}
}
