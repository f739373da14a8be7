package dev.regent.simulation.scheme.patroni;

import dev.regent.simulation.scheme.cluster.SchemeHost;
import dev.regent.simulation.world.base.SimTimer;

/**
 * Models softdog, which resets the machine if a daemon has armed it and does not feed it in time.
 */
final class Softdog {
  private final SchemeHost host;
  private final long timeout;
  private boolean armed;
  private SimTimer alarm;

  /** Creates the machine's watchdog. A timeout of 0 disables it. */
  Softdog(SchemeHost host, long timeout) {
    this.host = host;
    this.timeout = timeout;
    this.alarm = alarm();
    host.onBoot(() -> alarm = alarm());
  }

  private SimTimer alarm() {
    armed = false;
    return new SimTimer(host.cluster().agenda(), host.process("softdog"), this::ring);
  }

  void feed() {
    if (timeout > 0) {
      armed = true;
      alarm.set(host.cluster().now() + timeout);
    }
  }

  void disarm() {
    armed = false;
  }

  private void ring() {
    if (armed) {
      host.cluster().action(host, "the watchdog resets the machine");
      host.powerOff();
      host.powerOn();
    }
  }
}
