package dev.regent.agent.engine.container;

import java.io.IOException;

/** Thrown when the container cannot be used. The message says why, and what to do. */
public final class ContainerUnfit extends IOException {
  private static final long serialVersionUID = 1L;

  ContainerUnfit(String name, String why) {
    super("container " + name + " " + why);
  }
}
