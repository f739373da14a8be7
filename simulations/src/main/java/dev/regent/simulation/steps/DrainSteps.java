package dev.regent.simulation.steps;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.Zone;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.command.DrainCommand;
import java.util.Optional;

/** The commands that begin and end a drain. */
public final class DrainSteps {
  private static final String BY = "the scenario";

  private DrainSteps() {}

  public static Command drain(NodeId node) {
    return new DrainCommand.Drain(Optional.of(node), Optional.empty(), BY);
  }

  public static Command drain(Zone zone) {
    return new DrainCommand.Drain(Optional.empty(), Optional.of(zone), BY);
  }

  public static Command undrain(NodeId node) {
    return new DrainCommand.Undrain(Optional.of(node), Optional.empty(), BY);
  }

  public static Command undrain(Zone zone) {
    return new DrainCommand.Undrain(Optional.empty(), Optional.of(zone), BY);
  }
}
