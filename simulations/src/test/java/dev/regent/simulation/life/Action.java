package dev.regent.simulation.life;

import java.io.IOException;
import java.util.List;

/**
 * Something that happens to the cluster. To add an operation or a fault, add it to {@link #ALL}.
 *
 * @param body does it, checks its own effect, and leaves all machines running and connected
 */
record Action(String name, Kind kind, Body body) {
  static final List<Action> ALL =
      List.of(
          new Action("setting", Kind.INTERRUPTIBLE, Operations::changeSetting),
          new Action("restart", Kind.INTERRUPTIBLE, Operations::restart),
          new Action("access-rules", Kind.INTERRUPTIBLE, Operations::changeAccessRules),
          new Action("switchover", Kind.INTERRUPTIBLE, Operations::switchOver),
          new Action("reinit", Kind.INTERRUPTIBLE, Operations::reinitialize),
          new Action("pooler", Kind.OPERATION, Operations::disableAndEnablePooler),
          new Action("backup", Kind.INTERRUPTIBLE, Operations::backUp),
          new Action("restore-test", Kind.INTERRUPTIBLE, Operations::testRestore),
          new Action("accept-restore", Kind.OPERATION, Operations::acceptRestore),
          new Action("archive-outage", Kind.OPERATION, Operations::switchOverWithoutArchive),
          new Action("upgrade", Kind.INTERRUPTIBLE, Upgrades::inPlace),
          new Action("online-upgrade", Kind.OPERATION, Upgrades::online),
          new Action("add-node", Kind.OPERATION, Members::add),
          new Action("remove-node", Kind.OPERATION, Members::remove),
          new Action("replace-node", Kind.OPERATION, Members::replace),
          new Action("full-disk", Kind.OUTAGE, Outages::fillDisk),
          new Action("failing-sessions", Kind.OUTAGE, Outages::breakSessions),
          new Action("damaged-page", Kind.OUTAGE, Outages::damagePage),
          new Action("reboot", Kind.FAULT, Faults::reboot),
          new Action("reboot-all", Kind.FAULT, Faults::rebootAll),
          new Action("power-cut", Kind.FAULT, Faults::cutPower),
          new Action("blackout", Kind.FAULT, Faults::cutAllPower),
          new Action("kill-postgres", Kind.FAULT, Faults::killPostgres),
          new Action("kill-daemon", Kind.FAULT, Faults::killDaemon),
          new Action("kill-pooler", Kind.FAULT, Faults::killPooler),
          new Action("partition", Kind.FAULT, Faults::partition));

  enum Kind {
    OPERATION,
    /** An operation that uses {@link Life#order}, so that a fault can overlap it. */
    INTERRUPTIBLE,
    /** A fault that needs a steady cluster, and therefore overlaps no operation. */
    OUTAGE,
    FAULT
  }

  interface Body {
    void run(Life life) throws IOException;
  }

  static Action named(String name) {
    return ALL.stream()
        .filter(action -> action.name().equals(name))
        .findAny()
        .orElseThrow(
            () -> new IllegalArgumentException("%s is not one of %s".formatted(name, ALL)));
  }

  void run(Life life) throws IOException {
    body.run(life);
  }

  @Override
  public String toString() {
    return name;
  }
}
