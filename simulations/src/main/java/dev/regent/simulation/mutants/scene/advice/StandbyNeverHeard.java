package dev.regent.simulation.mutants.scene.advice;

import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.command.Command;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.WorldSettings;
import java.util.Optional;

/**
 * I14, M17: in protection mode, the only standby is lost, so commits wait. A new coordinator has
 * never learned which ledger formats that standby can read, and normally writes a newer format only
 * when every voter is known to read it. It must still accept a change to availability mode, which
 * lets commits continue.
 */
public final class StandbyNeverHeard implements Directed {
  @Override
  public void play() {
    Cluster cluster = Cluster.settled(WorldSettings.usual(62).in(ProtectionMode.PROTECTION));
    cluster.powerOff(B).killDaemon(W).startDaemon(W).runFor(seconds(30));

    cluster.ask(
        new Command.SetMode(Optional.of(ProtectionMode.AVAILABILITY), Optional.empty(), "ann"));

    cluster.expectService(seconds(20));
  }
}
