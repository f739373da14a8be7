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
 * What a machine keeps: the voter's journal and, apart from it, the voter's mark, the guard's
 * counter and pause.
 */
public final class Disk implements HighWaterMarkStore {
  private final List<Stored> journal = new ArrayList<>();
  private final List<Object> files = new ArrayList<>();
  private Replica replica;
  private final NodeId node;
  private final Agenda agenda;
  private final Volume volume;
  private Optional<HighWaterMark> mark = Optional.empty();
  private MonotonicTime closedAt = MonotonicTime.ZERO;
  private long sessions;
  private boolean paused;

  private record Stored(JournalEvent event, long at) {}

  /** A file that holds the journal's events once more, in their order. */
  public interface Copy {
    /** Only the first events are left. */
    void cut(int events);
  }

  public Disk(NodeId node, Agenda agenda) {
    this.node = node;
    this.agenda = agenda;
    this.volume = new Volume(agenda);
    this.replica = Replica.blank(node);
  }

  /** How long a write takes: now and then a disk stalls for longer than an election. */
  public static long latency(Sim sim) {
    if (sim.random().between(0, 1_999) == 0) {
      return sim.delay(500, 2_500);
    }
    return sim.random().percent(2) ? sim.delay(20, 200) : sim.briefDelay(500, 4_000);
  }

  /** How long a write takes on a good disk that nothing else writes to. */
  static long calmLatency(Sim sim) {
    return sim.briefDelay(500, 4_000);
  }

  public NodeId node() {
    return node;
  }

  /** Where all of it is kept. */
  public Volume volume() {
    return volume;
  }

  /** An event is on the disk. */
  public void append(JournalEvent event) {
    journal.add(new Stored(event, agenda.now()));
    replica = replica.apply(event);
  }

  /** A file of the journal beside the events, empty when first asked for; lost with them. */
  public <T> T file(Class<T> kind, Supplier<T> empty) {
    Object found =
        files.stream().filter(kind::isInstance).findFirst().orElseGet(() -> create(empty.get()));
    return kind.cast(found);
  }

  private Object create(Object file) {
    files.add(file);
    return file;
  }

  /** What reading the journal gives. */
  public Replica recovered() {
    return replica;
  }

  /** The journal is lost; the rest of the disk is not. */
  public void loseJournal() {
    journal.clear();
    files.clear();
    replica = Replica.blank(node);
  }

  /** An older copy of the journal is restored, or its newest part gets lost. */
  public void setJournalBack(Duration time) {
    long until = agenda.now() - Nanos.of(time);
    journal.removeIf(stored -> stored.at() > until);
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
  }

  /** Returns when a daemon whose voter starts now has opened the journal (V3). */
  MonotonicTime journalOpened(MonotonicTime now) {
    return MonotonicTime.max(closedAt, now.minus(Duration.ofSeconds(1)));
  }

  long nextSession() {
    sessions++;
    return sessions;
  }

  /** A pause that outlives the guard (H6). */
  public boolean isPaused() {
    return paused;
  }

  void pause(boolean is) {
    paused = is;
  }
}
