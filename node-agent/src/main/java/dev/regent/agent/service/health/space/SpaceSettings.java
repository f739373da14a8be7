package dev.regent.agent.service.health.space;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.ConfigFiles;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The PostgreSQL settings that protect a nearly full volume. They override the operator's files.
 */
final class SpaceSettings {
  private static final String READ_ONLY = "default_transaction_read_only";

  /**
   * Tells the commit library that transactions are read-only by default for lack of disk space. The
   * library then also keeps {@code BEGIN READ WRITE} from overriding that default (F6). Without the
   * library, the setting has no effect.
   */
  private static final String STOP_WRITES = "regent.stop_writes";

  private static final String SLOT_LIMIT = "max_slot_wal_keep_size";
  private static final String RECYCLE = "wal_recycle";

  private final ServerContext server;
  private final Consumer<String> history;
  private volatile SortedMap<String, String> written;
  private volatile boolean overridden;

  SpaceSettings(ServerContext server, Consumer<String> history) throws IOException {
    this.server = server;
    this.history = history;
    this.written = ConfigFiles.written(server.files(), server.layout().spaceSettings());
  }

  boolean stopsWrites() {
    return written.containsKey(READ_ONLY);
  }

  /** Returns whether PostgreSQL was seen to ignore the setting that stops writes. */
  boolean isOverridden() {
    return overridden;
  }

  void verify(SqlSession session) throws JobFailed {
    overridden =
        stopsWrites()
            && !session.isTrue(
                "SELECT count(*) > 0 FROM pg_file_settings"
                    + " WHERE name = ? AND applied AND setting = 'on'",
                READ_ONLY);
  }

  /**
   * Writes the settings that the volumes need into a file of their own, and reloads PostgreSQL if
   * they have changed. The file is kept even when it is empty, because Regent's main settings file
   * includes it, and PostgreSQL may be reading that file at this moment.
   */
  void apply(List<WatchedVolume.Result> volumes) throws IOException {
    SortedMap<String, String> wanted = wanted(volumes);
    if (wanted.equals(written)) {
      return;
    }
    StringBuilder text = new StringBuilder();
    wanted.forEach((name, value) -> text.append(name + " = " + Quote.setting(value) + "\n"));
    server.files().replaceIfDifferent(server.layout().spaceSettings(), text.toString());
    server.config().writeSettings(Versions.of(server.layout()));
    server.reloadUnanswered();
    record(wanted);
    written = wanted;
  }

  private SortedMap<String, String> wanted(List<WatchedVolume.Result> volumes) {
    SortedMap<String, String> wanted = new TreeMap<>();
    for (WatchedVolume.Result volume : volumes) {
      if (volume.state().stop().isPresent()) {
        wanted.put(READ_ONLY, "on");
        wanted.put(STOP_WRITES, "on");
      }
      if (volume.state().saving()
          && volume.reading().reserveBytes() > 0
          && Versions.of(server.layout()) >= 13) {
        wanted.put(RECYCLE, "off");
        wanted.put("wal_keep_size", "0");
        volume.state().slotLimit().ifPresent(bytes -> wanted.put(SLOT_LIMIT, (bytes >> 20) + "MB"));
      }
    }
    return wanted;
  }

  private void record(SortedMap<String, String> wanted) {
    if (wanted.containsKey(RECYCLE) && !written.containsKey(RECYCLE)) {
      history.accept("stopped keeping spare WAL (wal_keep_size, wal_recycle)");
    }
    if (wanted.containsKey(SLOT_LIMIT) && !written.containsKey(SLOT_LIMIT)) {
      history.accept("lowered %s to %s".formatted(SLOT_LIMIT, wanted.get(SLOT_LIMIT)));
    }
    if (wanted.containsKey(READ_ONLY) != stopsWrites()) {
      history.accept(stopsWrites() ? "allowed writes again" : "stopped writes");
    }
  }
}
