package dev.regent.simulation.scheme;

import dev.regent.simulation.scheme.cluster.SchemeCluster;
import dev.regent.simulation.scheme.cluster.SchemeHost;

/**
 * A fencing device (STONITH), with which a failover script powers off the old primary before a
 * promotion. If the device does not answer, the script promotes anyway, in order to restore the
 * service.
 */
final class Stonith {
  private final SchemeCluster cluster;
  private final String device;
  private final long patience;

  Stonith(SchemeCluster cluster, ModelSettings knobs) {
    this.cluster = cluster;
    this.device = knobs.word("stonith.device", "none", "answers", "silent");
    this.patience = knobs.time("stonith.timeout", "10s");
  }

  /**
   * Powers off the other primaries if the device answers, and then runs {@code what} in any case.
   */
  void thenOrSilent(SchemeHost host, Runnable what) {
    switch (device) {
      case "answers" -> {
        cluster.dataHosts().stream()
            .filter(other -> other != host && other.database().isPrimary())
            .forEach(other -> {
              cluster.action(host, "takes the power from " + other);
              other.powerOff();
            });
        what.run();
      }
      case "silent" -> {
        cluster.action(host, "asks the fencing device, which does not answer");
        cluster.agenda().after(patience, host.process("failover.sh"), what);
      }
      default -> what.run();
    }
  }
}
