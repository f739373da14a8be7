package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.slots.Slots;
import dev.regent.agent.engine.postgres.standby.PatientShutdown;
import dev.regent.protocol.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/** The WAL that a standby's recovery and its replication slots still need. */
sealed interface NeededWal {
  /** Makes a restartpoint, however long that takes, and returns its redo LSN. */
  Lsn restartpoint() throws JobFailed, IOException;

  /** Returns the replication slots that retain WAL before a position, and can be given up. */
  List<String> slotsBefore(Lsn position) throws JobFailed, IOException;

  /** Releases the WAL that a replication slot retains. */
  void giveUp(String slot) throws JobFailed, IOException;

  /** Returns the position from which recovery or a replication slot needs the WAL. */
  Lsn oldest(Lsn redo) throws JobFailed, IOException;

  /** Asks a running server. */
  record BySql(ServerContext server) implements NeededWal {
    private static final Duration CHECKPOINT_WAIT = Duration.ofSeconds(10);
    private static final String TIMED_OUT = "57014";

    @Override
    public Lsn restartpoint() throws JobFailed {
      while (true) {
        try {
          server.sql().runWithin(CHECKPOINT_WAIT, "CHECKPOINT");
          return server.lsn("(pg_control_checkpoint()).redo_lsn");
        } catch (JobFailed.Sql failed) {
          if (!failed.state().equals(TIMED_OUT)) {
            throw failed;
          }
          // The restartpoint continues after the timeout. The pause lets this thread notice that
          // its
          // job was canceled.
          Waits.pause(Duration.ofMillis(1));
        }
      }
    }

    /** Slots that are active or that PostgreSQL synchronizes cannot be dropped. */
    @Override
    public List<String> slotsBefore(Lsn position) throws JobFailed {
      return server
          .sql()
          .rows(
              "SELECT slot_name FROM pg_replication_slots WHERE NOT active AND restart_lsn < ?"
                  + " AND to_json(pg_replication_slots) ->> 'synced' IS DISTINCT FROM 'true'",
              position)
          .stream()
          .map(List::getFirst)
          .toList();
    }

    /** A physical slot is created again, because an advance might not survive the next restart. */
    @Override
    public void giveUp(String slot) throws JobFailed {
      String type =
          server
              .sql()
              .value(
                  "SELECT slot_type, pg_drop_replication_slot(slot_name) FROM pg_replication_slots"
                      + " WHERE slot_name = ?",
                  slot);
      if (type.equals("physical")) {
        Slots.ensure(server.sql(), slot);
      }
    }

    @Override
    public Lsn oldest(Lsn redo) throws JobFailed {
      return Lsn.parse(
          server
              .sql()
              .value("SELECT least(min(restart_lsn), ?::pg_lsn) FROM pg_replication_slots", redo));
    }
  }

  /**
   * Works on the files of a standby that accepts no connections (A4), and leaves it stopped. Only
   * its shutdown can make a restartpoint.
   */
  record ByFiles(ServerContext server) implements NeededWal {
    /** The offset in a slot's file, which is the same in 12 to 19 (slot.c and slot.h). */
    private static final int RESTART_LSN = 96;

    @Override
    public Lsn restartpoint() throws JobFailed, IOException {
      var _ = new PatientShutdown(server).stopOrKill();
      return ControlFile.read(server).redo();
    }

    @Override
    public List<String> slotsBefore(Lsn position) throws IOException {
      return slots().entrySet().stream()
          .filter(slot -> !slot.getValue().isAtLeast(position))
          .map(Map.Entry::getKey)
          .toList();
    }

    @Override
    public void giveUp(String slot) throws IOException {
      // PostgreSQL removes a directory with this suffix, but does not start with half a slot.
      Path dropped = directory().resolve(slot + ".tmp");
      server.files().rename(directory().resolve(slot), dropped);
      server.files().deleteTree(dropped);
    }

    @Override
    public Lsn oldest(Lsn redo) throws IOException {
      return slots().values().stream().reduce(redo, BinaryOperator.minBy(Lsn::compareTo));
    }

    private Map<String, Lsn> slots() throws IOException {
      Map<String, Lsn> slots = new TreeMap<>();
      for (Path slot : server.files().list(directory())) {
        ByteBuffer field = server.files().readAt(slot.resolve("state"), RESTART_LSN, Long.BYTES);
        long position = field.order(ByteOrder.nativeOrder()).getLong();
        if (position != 0) {
          slots.put(String.valueOf(slot.getFileName()), new Lsn(position));
        }
      }
      return slots;
    }

    private Path directory() {
      return server.layout().data().resolve("pg_replslot");
    }
  }
}
