package dev.regent.simulation.world.node;

import dev.regent.controller.journal.HighWaterMarkStore;
import dev.regent.controller.ledger.Replica;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.journal.HighWaterMark;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.simulation.world.base.Agenda;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.Sim;
import dev.regent.simulation.world.base.Volume;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A machine's persistent state: the voter's journal and, separately, the voter's {@link
 * HighWaterMark} (with which it detects a journal that was rolled back), the acknowledged
 * positions, the guard's session counter and the pause flag.
 */
public final class Disk implements HighWaterMarkStore {
  private final List<Stored> journal = new ArrayList<>();
  private final List<Object> files = new ArrayList<>();
  private Replica replica;
  private final NodeId node;
  private final Agenda agenda;
  private final Volume volume;
  private final SimAcknowledgedWal acknowledged;
  private Optional<HighWaterMark> mark = Optional.empty();
  private MonotonicTime closedAt = MonotonicTime.ZERO;
  private long sessions;
  private boolean paused;

  private record Stored(JournalEvent event, long at) {}

  /** A file that holds another copy of the journal's events, in order. */
  public interface Copy {
    /** Keeps only the given number of events from the beginning. */
    void cut(int events);
  }

  public Disk(NodeId node, Agenda agenda) {
    this.node = node;
    this.agenda = agenda;
    this.volume = new Volume(agenda);
    this.acknowledged = new SimAcknowledgedWal(agenda, volume);
    this.replica = Replica.blank(node);
  }

  /**
   * Returns the duration of a write. Occasionally, a disk stalls for so long that the other voters
   * may elect a new leader.
   */
  public static long latency(Sim sim) {
    if (sim.random().between(0, 1_999) == 0) {
      return sim.delay(500, 2_500);
    }
    return sim.random().percent(2) ? sim.delay(20, 200) : sim.briefDelay(500, 4_000);
  }

  /** Returns the duration of a write on a healthy, otherwise idle disk. */
  static long calmLatency(Sim sim) {
    return sim.briefDelay(500, 4_000);
  }

  public NodeId node() {
    return node;
  }

  /** Returns the volume that holds this state. */
  public Volume volume() {
    return volume;
  }

  /** Makes an event durable. */
  public void append(JournalEvent event) {
    journal.add(new Stored(event, agenda.now()));
    replica = replica.apply(event);
  }

  /** Returns a file that belongs to the journal and is lost with it. It is created on first use. */
  public <T> T file(Class<T> kind, Supplier<T> empty) {
    Object found =
        files.stream().filter(kind::isInstance).findFirst().orElseGet(() -> create(empty.get()));
    return kind.cast(found);
  }

  private Object create(Object file) {
    files.add(file);
    return file;
  }

  /** Returns the replica that a recovery from the journal yields. */
  public Replica recovered() {
    return replica;
  }

  /** Deletes the journal, and keeps the rest of the disk. */
  public void loseJournal() {
    journal.clear();
    files.clear();
    replica = Replica.blank(node);
  }

  /** Rolls the journal back, as if an older copy were restored or its end were lost. */
  public void setJournalBack(Duration time) {
    long until = agenda.now() - Nanos.of(time);
    journal.removeIf(stored -> stored.at() > until);
    replay();
  }

  /**
   * Returns an action that rolls the whole state directory back to its present state. The session
   * counter stays, because a real guard also bases it on the wall clock.
   */
  Runnable snapshot() {
    List<Stored> events = List.copyOf(journal);
    Optional<HighWaterMark> markThen = mark;
    boolean wasPaused = paused;
    Runnable positions = acknowledged.snapshot();
    return () -> {
      journal.clear();
      journal.addAll(events);
      replay();
      mark = markThen;
      paused = wasPaused;
      positions.run();
    };
  }

  private void replay() {
    replica = Replica.blank(node);
    journal.forEach(stored -> replica = replica.apply(stored.event()));
    for (Object file : files) {
      if (file instanceof Copy copy) {
        copy.cut(journal.size());
      }
    }
  }

  @Override
  public Optional<HighWaterMark> read() {
    return mark;
  }

  @Override
  public void keep(HighWaterMark next) {
    mark = Optional.of(next);
  }

  void closeJournal(MonotonicTime now) {
    closedAt = now;
    acknowledged.close();
  }

  public SimAcknowledgedWal acknowledged() {
    return acknowledged;
  }

  /**
   * Returns when the starting daemon opened the journal. The model assumes that this was a second
   * before its voter starts, but not before the previous daemon closed the journal. A restarted
   * voter grants no lease for one maximum TTL from that time (V3).
   */
  MonotonicTime journalOpened(MonotonicTime now) {
    return MonotonicTime.max(closedAt, now.minus(Duration.ofSeconds(1)));
  }

  long nextSession() {
    sessions++;
    return sessions;
  }

  /** Returns the pause flag, which outlives the guard (H6). */
  public boolean isPaused() {
    return paused;
  }

  void pause(boolean is) {
    paused = is;
  }
}
