package dev.regent.agent.engine.postgres.upgrade.online;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.Databases;
import dev.regent.agent.engine.postgres.upgrade.lists.FewNames;
import dev.regent.agent.engine.sql.Quote;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Compares the rows of the live server and its copy ({@link CopyServer}) while clients write and
 * the copy applies their changes (U11).
 *
 * <p>The two servers have no common snapshot, so a table is compared in two steps. First, its rows
 * are divided into buckets by the hash of their key, and checksums find the buckets that are
 * unequal, perhaps only because of replication lag.
 *
 * <p>The rows in those buckets are then examined at four points in time: (1) on the copy, (2) on
 * the live server, (3) on the copy, and (4) on the live server. Before points 2 to 4, the
 * comparison waits until that server shows every transaction that the other server showed at the
 * previous point. A row version that the copy has at points 1 and 3 must therefore be on the live
 * server at point 2, and one that the live server has at points 2 and 4 must be on the copy at
 * point 3. Only a row version that breaks this rule counts as a difference, so lag can never look
 * like one. Rows that are written between points 1 and 4 are not checked.
 */
record ContentComparison(
    ReplicationBarrier barrier, TableReader live, TableReader copy, TableReader liveLater) {
  private static final String LOCK_NOT_AVAILABLE = "55P03";
  private static final Duration LOCK_LIMIT = Duration.ofMinutes(1);

  /**
   * About how many rows one query sorts. This limits its temporary files to a few hundred
   * megabytes.
   */
  private static final long MAX_SORTED_ROWS = 10_000_000;

  /** Names the tables of all databases whose rows differ, if any do. */
  static Optional<String> differences(CopyServer server) throws JobFailed, IOException {
    FewNames found = new FewNames();
    for (String database : new Databases(server.server()).names()) {
      try (SqlSession sender = new Databases(server.live()).open(database);
          SqlSession receiver = new Databases(server.server()).open(database);
          TableReader live = TableReader.open(server.live(), database);
          TableReader copy = TableReader.open(server.server(), database);
          TableReader liveLater = TableReader.open(server.live(), database)) {
        var barrier = new ReplicationBarrier(sender, receiver, server.live().waits());
        var comparison = new ContentComparison(barrier, live, copy, liveLater);
        barrier.awaitCopy();
        SortedRows tables = ComparedTable.list(sender);
        while (tables.hasNext()) {
          ComparedTable table = ComparedTable.next(tables);
          String name = Quote.forMessage(table.name() + " in " + database);
          if (comparison.differsOnceUnlocked(table, name)) {
            found.add(name);
          }
        }
      }
    }
    return found.text();
  }

  private boolean differsOnceUnlocked(ComparedTable table, String name)
      throws JobFailed, IOException {
    long start = barrier.waits().now();
    while (true) {
      try {
        return differs(table);
      } catch (JobFailed.Sql failed) {
        if (!failed.state().equals(LOCK_NOT_AVAILABLE)
            || barrier.waits().passed(start, LOCK_LIMIT)) {
          throw OnlineUpgrade.failed(
              "the rows of %s could not be compared: %s; remove the cause, and try again"
                  .formatted(name, SqlSession.briefly(failed)));
        }
        endTransactions();
      }
    }
  }

  private boolean differs(ComparedTable table) throws JobFailed, IOException {
    for (BitSet buckets : unequalBuckets(table)) {
      // A table without a key counts as different only if two checks in a row say so. When the live
      // server deletes one of two identical rows, the copy may delete the other one, which can make
      // a single check report a false difference.
      if (rowsDiffer(table, buckets) && (!table.key().isEmpty() || rowsDiffer(table, buckets))) {
        return true;
      }
    }
    return false;
  }

  /** Returns the buckets whose checksums are unequal, in portions that one query can sort. */
  private List<BitSet> unequalBuckets(ComparedTable table) throws JobFailed {
    live.begin(table);
    copy.begin(table);
    SortedRows originals = live.buckets(table);
    SortedRows copies = copy.buckets(table);
    List<BitSet> portions = new ArrayList<>();
    long rows = 0;
    while (originals.hasNext() || copies.hasNext()) {
      long bucket = SortedRows.nextKey(originals, copies);
      Optional<List<String>> original = originals.take(bucket);
      Optional<List<String>> copied = copies.take(bucket);
      if (!original.equals(copied)) {
        if (rows >= portions.size() * MAX_SORTED_ROWS) {
          portions.add(new BitSet());
        }
        portions.getLast().set((int) bucket);
        rows += Long.parseLong(original.or(() -> copied).orElseThrow().get(1));
      }
    }
    live.end();
    copy.end();
    return portions;
  }

  private boolean rowsDiffer(ComparedTable table, BitSet buckets) throws JobFailed, IOException {
    // The less the copy lags, the closer together the four points of the comparison are.
    barrier.awaitCopy();
    live.begin(table);
    liveLater.begin(table);
    String horizon = barrier.horizonOfCopy();
    barrier.awaitLive();
    SortedRows before = live.positions(table, buckets);
    barrier.awaitCopy();
    copy.begin(table);
    SortedRows copies = copy.ages(table, buckets, horizon);
    barrier.awaitLive();
    SortedRows after = liveLater.positions(table, buckets);
    boolean differs = false;
    while (!differs && (before.hasNext() || copies.hasNext())) {
      differs = nextValueDiffers(before, copies, after);
    }
    endTransactions();
    return differs;
  }

  /**
   * Consumes the rows with the next hash, and returns whether they prove a difference. A table
   * without a key can have many rows with the same hash.
   */
  private static boolean nextValueDiffers(SortedRows before, SortedRows copies, SortedRows after)
      throws JobFailed {
    long hash = SortedRows.nextKey(before, copies);
    long onLive = 0;
    long unchangedOnLive = 0;
    for (var row = before.take(hash); row.isPresent(); row = before.take(hash)) {
      onLive++;
      unchangedOnLive += after.skipTo(hash, Long.parseLong(row.get().getLast())) ? 1 : 0;
    }
    long onCopy = 0;
    long unchangedOnCopy = 0;
    for (var row = copies.take(hash); row.isPresent(); row = copies.take(hash)) {
      onCopy++;
      unchangedOnCopy += row.get().getLast().equals("t") ? 1 : 0;
    }
    return unchangedOnLive > onCopy || unchangedOnCopy > onLive;
  }

  private void endTransactions() throws JobFailed {
    live.end();
    copy.end();
    liveLater.end();
  }
}
