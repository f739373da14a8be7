package dev.regent.simulation.life;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BinaryOperator;

/** What the clients were told, and therefore which rows the database must have at any moment. */
final class Commits {
  static final String TABLE =
      "CREATE TABLE writes (id bigint PRIMARY KEY, at timestamptz, third float8)";

  /** A retry succeeds if an earlier attempt has left the row, so the client has then seen it. */
  static final String INSERT =
      "INSERT INTO writes SELECT id, to_timestamp(id), id / 3::float8"
          + " FROM (SELECT ?::bigint) given (id) ON CONFLICT DO NOTHING";

  /** Lists the rows that still have the values that were written. */
  static final String INTACT =
      "SELECT id FROM writes WHERE at = to_timestamp(id) AND third = id / 3::float8";

  /** A row that was committed at some time between the first attempt and the answer. */
  record Commit(long id, String client, Instant sent, Instant acknowledged) {}

  /** A restore to the target, which replaced the live database between two moments. */
  record Rollback(Instant target, Instant ordered, Instant completed) {
    boolean mayHaveRemoved(Commit commit, Instant moment) {
      return moment.isAfter(ordered)
          && commit.acknowledged().isAfter(target)
          && commit.sent().isBefore(completed);
    }

    boolean hasRemoved(Commit commit, Instant moment) {
      return moment.isAfter(completed)
          && commit.sent().isAfter(target)
          && commit.acknowledged().isBefore(ordered);
    }
  }

  private final Queue<Commit> commits = new ConcurrentLinkedQueue<>();
  private final List<Rollback> rollbacks = new ArrayList<>();

  void add(Commit commit) {
    commits.add(commit);
  }

  void add(Rollback rollback) {
    rollbacks.add(rollback);
  }

  boolean hasWritten(String client, Instant since) {
    return commits.stream()
        .anyMatch(commit -> commit.client().equals(client) && commit.sent().isAfter(since));
  }

  /** Returns the commits that a database of this moment must have, and that these rows lack. */
  List<Commit> missing(Set<Long> rows, Instant moment) {
    return commits.stream()
        .filter(commit -> !rows.contains(commit.id()) && commit.acknowledged().isBefore(moment))
        .filter(commit -> rollbacks.stream().noneMatch(it -> it.mayHaveRemoved(commit, moment)))
        .toList();
  }

  /** Returns the commits among these rows that a database of this moment cannot have. */
  List<Commit> surplus(Set<Long> rows, Instant moment) {
    return commits.stream()
        .filter(commit -> rows.contains(commit.id()))
        .filter(commit ->
            commit.sent().isAfter(moment)
                || rollbacks.stream().anyMatch(it -> it.hasRemoved(commit, moment)))
        .toList();
  }

  /** Returns each client's longest time between two acknowledged rows since this moment. */
  Map<String, Duration> longestGaps(Instant since) {
    Map<String, Instant> last = new TreeMap<>();
    Map<String, Duration> gaps = new TreeMap<>();
    commits.stream()
        .filter(commit -> commit.acknowledged().isAfter(since))
        .forEach(commit -> {
          gaps.merge(
              commit.client(),
              Duration.between(last.getOrDefault(commit.client(), since), commit.acknowledged()),
              BinaryOperator.maxBy(Comparator.naturalOrder()));
          last.put(commit.client(), commit.acknowledged());
        });
    return gaps;
  }
}
