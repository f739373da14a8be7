package dev.regent.simulation.drill.fault;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.Scene;

/** The role that a node had when the drill began. */
enum Part {
  PRIMARY,
  STANDBY,
  WITNESS;

  NodeId in(Scene scene) {
    return switch (this) {
      case PRIMARY -> scene.primary().node();
      case STANDBY -> scene.standby().node();
      case WITNESS -> scene.witness();
    };
  }

  /** Returns the role's abbreviation in tables. */
  String letter() {
    return name().substring(0, 1);
  }
}
