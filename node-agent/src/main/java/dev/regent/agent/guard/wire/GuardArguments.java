package dev.regent.agent.guard.wire;

import dev.regent.agent.guard.GuardSettings;
import dev.regent.agent.guard.GuardSettings.VipSettings;
import dev.regent.agent.guard.GuardSettings.WatchdogSettings;
import dev.regent.agent.guard.ServerKind;
import dev.regent.agent.linux.files.Account;
import dev.regent.protocol.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Converts a guard's settings to and from command-line arguments of the form {@code key=value}. */
public final class GuardArguments {
  private static final String REQUIRED = "required";
  private static final String AUTOMATIC = "automatic";

  private GuardArguments() {}

  /** Returns the arguments with which the daemon starts a guard. */
  public static List<String> of(GuardSettings settings) {
    List<String> arguments = new ArrayList<>();
    arguments.add("node=" + settings.node());
    arguments.add(dataArgument(settings));
    arguments.add("run=" + settings.runDirectory());
    arguments.add("state=" + settings.stateDirectory());
    settings
        .vip()
        .ifPresent(vip -> vip.addresses().forEach(address -> arguments.add("vip=" + address)));
    settings.vip().ifPresent(vip -> arguments.add("device=" + vip.device()));
    settings.watchdog().ifPresent(watchdog -> arguments.addAll(of(watchdog)));
    if (settings.kind() != ServerKind.POSTGRESQL) {
      arguments.add("kind=" + settings.kind());
    }
    if (!settings.account().isSelf()) {
      arguments.add("uid=" + settings.account().uid());
      arguments.add("gid=" + settings.account().gid());
      settings.account().groups().forEach(group -> arguments.add("group=" + group));
    }
    return List.copyOf(arguments);
  }

  /** The argument by which the guard of this data directory is recognized. */
  public static String dataArgument(GuardSettings settings) {
    return "data=" + settings.dataDirectory();
  }

  /**
   * Parses the guard's arguments.
   *
   * @throws IllegalArgumentException if an argument is missing or invalid
   */
  public static GuardSettings parse(List<String> arguments) {
    return new GuardSettings(
        new NodeId(required(arguments, "node")),
        Path.of(required(arguments, "data")),
        Path.of(required(arguments, "run")),
        Path.of(required(arguments, "state")),
        value(arguments, "device")
            .map(device -> new VipSettings(values(arguments, "vip").toList(), device)),
        value(arguments, "watchdog").map(device -> watchdog(device, arguments)),
        List.of(),
        value(arguments, "kind").map(ServerKind::valueOf).orElse(ServerKind.POSTGRESQL),
        value(arguments, "uid").map(uid -> account(uid, arguments)).orElse(Account.SELF));
  }

  private static Account account(String uid, List<String> arguments) {
    return new Account(
        Integer.parseInt(uid),
        Integer.parseInt(required(arguments, "gid")),
        values(arguments, "group").map(Integer::valueOf).toList());
  }

  private static List<String> of(WatchdogSettings watchdog) {
    return List.of(
        "watchdog=" + watchdog.device(),
        "watchdog-mode=" + (watchdog.required() ? REQUIRED : AUTOMATIC),
        "watchdog-seconds=" + watchdog.timeout().toSeconds(),
        "guard-budget-millis=" + watchdog.guardBudget().toMillis());
  }

  private static WatchdogSettings watchdog(String device, List<String> arguments) {
    String mode = required(arguments, "watchdog-mode");
    if (!mode.equals(REQUIRED) && !mode.equals(AUTOMATIC)) {
      throw new IllegalArgumentException("watchdog-mode=" + mode + " is neither of the two");
    }
    return new WatchdogSettings(
        Path.of(device),
        mode.equals(REQUIRED),
        Duration.ofSeconds(Long.parseLong(required(arguments, "watchdog-seconds"))),
        Duration.ofMillis(Long.parseLong(required(arguments, "guard-budget-millis"))));
  }

  private static String required(List<String> arguments, String key) {
    return value(arguments, key)
        .orElseThrow(() -> new IllegalArgumentException("the guard needs " + key + "=..."));
  }

  private static Optional<String> value(List<String> arguments, String key) {
    return values(arguments, key).findFirst();
  }

  private static Stream<String> values(List<String> arguments, String key) {
    return arguments.stream()
        .filter(argument -> argument.startsWith(key + "="))
        .map(argument -> argument.substring(key.length() + 1));
  }
}
