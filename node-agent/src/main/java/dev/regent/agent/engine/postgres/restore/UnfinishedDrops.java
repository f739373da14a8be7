package dev.regent.agent.engine.postgres.restore;

import dev.regent.agent.engine.postgres.backup.Backup;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.sql.PlainSql;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.protocol.Lsn;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the databases and tablespaces that a {@link RestoredCopy} has lost to a DROP that had not
 * committed at the recovery target (B6). The copy must be at that target.
 *
 * <p>{@code DROP DATABASE} marks its database as invalid and deletes the files before it commits,
 * and {@code DROP TABLESPACE} deletes its directory first. Recovery to a target time stops only at
 * the first commit after that time, so it can replay those steps even if they came long after the
 * target.
 *
 * @param isPaused false if recovery has ended, which makes every open transaction look aborted
 */
record UnfinishedDrops(PlainSql sql, ReplayedWal wal, boolean isPaused) {
  private static final Logger LOG = LoggerFactory.getLogger(UnfinishedDrops.class);

  /** Matches the WAL records of transaction outcomes that may have been reported to a client. */
  private static final String OUTCOME = "Transaction .*desc: (COMMIT|PREPARE|ABORT_PREPARED)";

  private static final Pattern TIME = Pattern.compile("(\\d{4}-\\d\\d-\\d\\d) ([\\d:.]{15}) UTC");

  /**
   * Selects the databases that are marked as invalid, with the location of their catalog row and
   * the status of the dropping transaction. The arithmetic widens xmax to the 64-bit transaction ID
   * that is nearest to the current one.
   */
  private static final String INVALID =
      """
      SELECT datname, (ctid::text::point)[1], pg_relation_filenode('pg_database'),
        (ctid::text::point)[0],
        CASE WHEN xmax::text <> '0'
          THEN txid_status(next + (xmax::text::bigint - next)::bit(32)::int) END
      FROM pg_database, txid_snapshot_xmax(txid_current_snapshot()) next
      WHERE datconnlimit = -2\
      """;

  /**
   * Selects the databases and tablespaces whose files are missing. This also finds dropped
   * databases in PostgreSQL's minor releases from before August 2023, which do not mark them as
   * invalid.
   */
  private static final String WITHOUT_FILES =
      """
      SET lock_timeout = '10s';
      SELECT 'database', datname, oid FROM pg_database, pg_control_system()
      WHERE datconnlimit <> -2 AND (pg_stat_file(
        CASE dattablespace WHEN 1663 THEN 'base' ELSE format('pg_tblspc/%s/PG_%s_%s', dattablespace,
          current_setting('server_version_num')::int / 10000, catalog_version_no) END
        || '/' || oid || '/PG_VERSION', true)).size IS NULL
      UNION ALL
      SELECT 'tablespace', spcname, oid FROM pg_tablespace
      WHERE oid NOT IN (1663, 1664) AND (pg_stat_file('pg_tblspc/' || oid, true)).size IS NULL\
      """;

  /** An object, and the WAL record that made it unusable. */
  private record Drop(String object, Lsn start) {}

  /**
   * Returns the start of the first WAL record of an unfinished DROP, before which recovery must
   * stop instead, or empty if there is no such DROP. Fails if recovery cannot stop there: if the
   * record precedes the end of the backup, or if the copy would then lack a transaction that
   * belongs to the target.
   */
  Optional<Lsn> earlierStop(Backup backup) throws JobFailed, IOException {
    Optional<Drop> first = drops().stream().min(Comparator.comparing(Drop::start));
    if (first.isEmpty()) {
      return Optional.empty();
    }
    Drop drop = first.get();
    if (!drop.start().isAtLeast(backup.stop())) {
      throw inProgress(drop.object(), "a time before " + backup.started());
    }
    Optional<WalDump.Entry> outcome = wal.dump().first(drop.start(), OUTCOME);
    if (outcome.isPresent()) {
      throw inProgress(drop.object(), momentBefore(outcome.get()));
    }
    LOG.info("Restoring the copy again, to stop before {} is dropped", drop.object());
    return Optional.of(drop.start());
  }

  private List<Drop> drops() throws JobFailed, IOException {
    List<Drop> drops = new ArrayList<>();
    for (List<String> row : sql.rows(INVALID)) {
      String object = describe("database", row.get(0));
      String mark =
          "Heap .*desc: INPLACE off:? %s[,;].* rel 1664/0/%s blk %s( |$)"
              .formatted(row.get(1), row.get(2), row.get(3));
      // Search the WAL even if the row shows no transaction, because the DROP may get its
      // transaction ID only after it has marked the database.
      Optional<Drop> drop =
          isPaused && row.get(4).equals("aborted") ? Optional.empty() : find(object, mark);
      if (drop.isPresent()) {
        drops.add(drop.get());
      } else if (row.get(4).equals("in progress")) {
        throw inProgress(object, "an earlier time");
      } else {
        LOG.warn("A DROP DATABASE that failed before the target has left {} invalid", object);
      }
    }
    for (List<String> row : sql.rows(WITHOUT_FILES)) {
      String object = describe(row.get(0), row.get(1));
      String removal =
          "(Database|Tablespace) .*desc: DROP (dir [0-9]+/)?%s( |$)".formatted(row.get(2));
      drops.add(
          find(object, removal)
              .orElseThrow(() ->
                  RestoredCopy.failed(
                      "the copy lacks the files of %s; name an earlier time".formatted(object))));
    }
    return drops;
  }

  private Optional<Drop> find(String object, String pattern) throws JobFailed, IOException {
    return wal.dump().last(wal.start(), pattern).map(entry -> new Drop(object, entry.start()));
  }

  private static String describe(String kind, String name) {
    return "the %s \"%s\"".formatted(kind, Quote.forMessage(name));
  }

  private static String momentBefore(WalDump.Entry outcome) {
    Matcher time = TIME.matcher(outcome.line());
    return time.find()
        ? Instant.parse(time.group(1) + "T" + time.group(2) + "Z")
            .minus(1, ChronoUnit.MICROS)
            .toString()
        : "an earlier time";
  }

  private static JobFailed inProgress(String object, String earlier) {
    return RestoredCopy.failed(
        "%s was being dropped at the target, and is unusable there; to get it back, restore to %s"
            .formatted(object, earlier));
  }
}
