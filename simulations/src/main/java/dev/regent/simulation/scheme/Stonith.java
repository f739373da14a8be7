package dev.regent.simulation.scheme;

import dev.regent.simulation.scheme.cell.Cell;
import dev.regent.simulation.scheme.cell.SchemeHost;

/**
 * A fencing device (STONITH), which powers off the other primary before a promotion. If the device
 * does not answer, the script continues anyway, in order to restore the service.
 */
final class Stonith {
  private final Cell cell;
  private final String device;
  private final long patience;

  Stonith(Cell cell, ModelSettings knobs) {
    this.cell = cell;
    this.device = knobs.word("stonith.device", "none", "answers", "silent");
    this.patience = knobs.time("stonith.timeout", "10s");
  }

  /** Fences the others as far as possible, then does {@code what}. */
  void thenOrSilent(SchemeHost host, Runnable what) {
    switch (device) {
      case "answers" -> {
        cell.dataHosts().stream()
            .filter(other -> other != host && other.database().isPrimary())
            .forEach(other -> {
              cell.action(host, "takes the power from " + other);
              other.powerOff();
            });
        what.run();
      }
      case "silent" -> {
        cell.action(host, "asks the fencing device, which does not answer");
        cell.agenda().after(patience, host.process("failover.sh"), what);
      }
      default -> what.run();
    }
  }
}
