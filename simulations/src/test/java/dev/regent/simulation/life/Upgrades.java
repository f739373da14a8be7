package dev.regent.simulation.life;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.untidy.Work;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/**
 * Both kinds of major upgrade. A moment before the upgrade must still be restorable after it and a
 * reboot.
 */
final class Upgrades {
  private Upgrades() {}

  /** The upgrade refuses a prepared transaction, and its rehearsal reads every table's schema. */
  static void inPlace(Life life) throws IOException {
    life.finishUntidyWork();
    life.openUntidyWork(Work.PREPARED, Work.EXCLUSIVE_LOCK);
    Instant before = life.markMoment();
    int next = after(life.cluster.version(life.primary));
    life.order(command(next), () -> allRun(life, next));
    conclude(life, before);
  }

  /**
   * Clients write to each version in turn, so rows are replicated in both directions. The untidy
   * work pauses, because a logical slot waits for all open transactions, and DDL is refused.
   */
  static void online(Life life) throws IOException {
    Instant before = life.markMoment();
    life.finishUntidyWork();
    int old = life.cluster.version(life.primary);
    int next = after(old);
    life.cluster.regent(command(next) + " --online");
    for (int version : List.of(next, old, next)) {
      life.order(
          "upgrade-postgres " + (version == old ? "--switch-back" : "--switch"),
          () -> allRun(life, version));
      life.clients.awaitWrites();
      life.facts.assertEveryNodeIsComplete();
    }
    life.cluster.regent("upgrade-postgres --finish");
    conclude(life, before);
  }

  private static void conclude(Life life, Instant before) throws IOException {
    life.cluster.awaitRest();
    life.openUntidyWork();
    Faults.rebootAll(life);
    life.cluster.awaitRest();
    life.facts.assertRestores(before);
  }

  private static int after(int version) {
    assertThat(version).as("the version to upgrade").isLessThan(Machines.VERSIONS.getLast());
    return Machines.VERSIONS.get(Machines.VERSIONS.indexOf(version) + 1);
  }

  static String command(int version) {
    return "upgrade-postgres --to %d --bin-directory %s"
        .formatted(version, Machines.binaries(version));
  }

  private static boolean allRun(Life life, int version) {
    return life.cluster.dataNodes().stream()
        .allMatch(node -> life.cluster.version(node) == version);
  }
}
