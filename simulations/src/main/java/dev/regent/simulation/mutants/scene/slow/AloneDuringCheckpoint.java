package dev.regent.simulation.mutants.scene.slow;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.command.Command;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.postgres.LongStep;
import java.util.Optional;

/**
 * S8: commits continue without a standby, although each checkpoint takes an hour. PostgreSQL by
 * itself would release the waiting commits only when the checkpointer reads the new settings.
 */
public final class AloneDuringCheckpoint implements Directed {
  @Override
  public void play() {
    expectWrites(withSlowCheckpoints().powerOff(B));
    expectWrites(withSlowCheckpoints().powerOff(A));
    expectWrites(withSlowCheckpoints().killDaemon(A).startDaemon(A).powerOff(B));

    Command performance =
        new Command.SetMode(
            Optional.of(ProtectionMode.PERFORMANCE), Optional.empty(), "an operator");
    expectWrites(withSlowCheckpoints().ask(performance));
  }

  static Cluster withSlowCheckpoints() {
    Cluster cluster = SceneKit.usual(29);
    long hour = seconds(3_600).toNanos();
    cluster.world().servers().forEach(one -> one.strain().steps().set(LongStep.CHECKPOINT, hour));
    return cluster;
  }

  private static void expectWrites(Cluster cluster) {
    cluster.runFor(seconds(2)).expectService(seconds(15));
  }
}
