package dev.regent.simulation.world.node;

import dev.regent.controller.journal.AcknowledgedWalStore;
import dev.regent.protocol.wal.AcknowledgedWal;
import dev.regent.simulation.world.base.Agenda;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.Volume;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Models the file of the acknowledged positions, which is written at most once a second (A1). */
public final class SimAcknowledgedWal implements AcknowledgedWalStore {
  private static final long WRITE = 3 * Nanos.MILLI;

  private final Agenda agenda;
  private final Volume volume;
  private final NavigableMap<Long, AcknowledgedWal> written = new TreeMap<>();
  private AcknowledgedWal latest = AcknowledgedWal.NONE;
  private Optional<Life> writer = Optional.empty();

  SimAcknowledgedWal(Agenda agenda, Volume volume) {
    this.agenda = agenda;
    this.volume = volume;
  }

  @Override
  public AcknowledgedWal read() {
    return latest;
  }

  /** Returns what is on disk now. */
  public AcknowledgedWal stored() {
    return storedSince(agenda.now());
  }

  /** Returns what was on disk at that time, and has not been rolled back since. */
  public AcknowledgedWal storedSince(long time) {
    return Optional.ofNullable(written.floorEntry(time))
        .map(Map.Entry::getValue)
        .orElse(AcknowledgedWal.NONE);
  }

  @Override
  public void keep(AcknowledgedWal value) {
    if (value.equals(latest)) {
      return;
    }
    latest = value;
    if (writer.isEmpty()) {
      writer = Optional.of(new Life("writer"));
      writeSoon(writer.get());
    }
  }

  private void writeSoon(Life life) {
    AcknowledgedWal value = latest;
    if (value.equals(stored())) {
      writer = Optional.empty();
      return;
    }
    agenda.after(
        WRITE,
        life,
        () -> {
          if (volume.takesWrites()) {
            written.put(agenda.now(), value);
          }
          agenda.after(Nanos.of(INTERVAL), life, () -> writeSoon(life));
        });
  }

  /** Loses what has not been written, as the end of the daemon does. */
  void close() {
    writer.ifPresent(Life::end);
    writer = Optional.empty();
    latest = stored();
  }

  /** Returns an action that rolls the file back to its present state. */
  Runnable snapshot() {
    SortedMap<Long, AcknowledgedWal> then = new TreeMap<>(written);
    return () -> {
      written.clear();
      written.putAll(then);
      close();
    };
  }
}
