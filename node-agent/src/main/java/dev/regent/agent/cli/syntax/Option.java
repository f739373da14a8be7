package dev.regent.agent.cli.syntax;

import java.util.Optional;
import picocli.CommandLine.Model.OptionSpec;

/**
 * An option of a command.
 *
 * @param name the name with its dashes, such as {@code --target}
 * @param value the placeholder for its value in the usage, or empty for a flag
 * @param repeatable whether it may be given more than once
 */
public record Option(String name, Optional<String> value, boolean repeatable, String help) {

  public static Option flag(String name, String help) {
    return new Option(name, Optional.empty(), false, help);
  }

  public static Option value(String name, String value, String help) {
    return new Option(name, Optional.of(value), false, help);
  }

  public static Option values(String name, String value, String help) {
    return new Option(name, Optional.of(value), true, help);
  }

  /** Returns the option as the usage shows it, such as {@code --target NODE}. */
  public String form() {
    return name + value.map(text -> " " + text).orElse("");
  }

  /** Returns the same option, which may be given more than once. */
  public Option repeated() {
    return new Option(name, value, true, help);
  }

  /** Returns the option as picocli describes it. */
  public OptionSpec.Builder model() {
    OptionSpec.Builder model = OptionSpec.builder(name).description(HelpText.literal(help));
    return value.isEmpty()
        ? model.arity("0").type(repeatable ? boolean[].class : boolean.class)
        : model.arity("1").paramLabel(value.get()).type(repeatable ? String[].class : String.class);
  }
}
