package dev.regent.simulation.harness.probes;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The results of a writer's attempts. Its thread records them, and any thread may read them. */
public final class WriterResults {
  private final List<Commit> acknowledged = new ArrayList<>();
  private int indeterminate;
  private int refused;

  synchronized void add(Commit commit) {
    acknowledged.add(commit);
  }

  /** Counts a write that was sent and whose outcome is unknown. Its row may or may not exist. */
  synchronized void addIndeterminate() {
    indeterminate++;
  }

  /** Counts a write that certainly did not happen. */
  synchronized void addRefused() {
    refused++;
  }

  public synchronized List<Commit> acknowledged() {
    return List.copyOf(acknowledged);
  }

  public synchronized int indeterminate() {
    return indeterminate;
  }

  public synchronized int refused() {
    return refused;
  }

  public synchronized Optional<Commit> last() {
    return acknowledged.isEmpty() ? Optional.empty() : Optional.of(acknowledged.getLast());
  }

  /** Counts the acknowledged commits invoked since an instant, on the given node or on any. */
  public synchronized long since(MonotonicTime instant, Optional<NodeId> node) {
    return acknowledged.stream()
        .filter(commit -> commit.invoked().isAtLeast(instant))
        .filter(commit -> node.isEmpty() || node.get().equals(commit.where().node()))
        .count();
  }
}
