package dev.regent.controller.os;

import java.nio.file.Path;
import java.util.List;

/** What the Java programs that Regent starts have in common. */
public final class ChildJvm {
  /**
   * A child must not inherit these variables. Options that suit the daemon, such as a heap size or
   * a monitoring agent with a port, can keep a second JVM from starting.
   */
  public static final List<String> OPTION_VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private ChildJvm() {}

  /** Returns the path of a program of this JVM's runtime, such as {@code java}. */
  public static String program(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }
}
