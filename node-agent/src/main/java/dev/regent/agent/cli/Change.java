package dev.regent.agent.cli;

import dev.regent.config.settings.DurationText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A command that changes something.
 *
 * @param name also the last part of its path in the API
 */
record Change(String name, String summary, String description, Goal goal, List<Field> fields) {
  static final Option WAIT = Option.flag("--wait", "waits until it is finished: the default");
  static final Option NO_WAIT = Option.flag("--no-wait", "returns when it is accepted");
  static final Option TIMEOUT =
      Option.value("--timeout", "TIME", "how long to wait, as 30s, 500ms or 2m; default: 60s");

  static final Option DRY_RUN =
      Option.flag("--dry-run", "says what it would do, or why not, and changes nothing");

  static final Option AT =
      Option.value(
          "--at", "TIME", "not now, but at 02:00, 2027-01-31T02:00 or 2027-01-31T02:00+01:00");
  static final Option YES = Option.flag("--yes", "does not ask first; a script is never asked");

  /** Stands for a value that is a number in the body, too. */
  static final String NUMBER = "NUMBER";

  /** Stands for a value that is true or false in the body. */
  static final String YES_NO = "yes|no";

  /** An option that becomes a field of the body. */
  record Field(Option option, String name, boolean required) {}

  Syntax syntax() {
    List<Option> own = new ArrayList<>(fields.stream().map(Field::option).toList());
    if (asksFirst()) {
      own.add(YES);
    }
    if (!name.matches("failover|confirm-.*|cancel")) {
      own.add(AT);
    }
    own.addAll(List.of(DRY_RUN, WAIT, NO_WAIT, TIMEOUT));
    return new Syntax(name, description, Shared.with(own.toArray(Option[]::new)));
  }

  /** Every client loses its session by it. */
  boolean asksFirst() {
    return goal == Goal.OTHER_PRIMARY;
  }

  /** The body that the API expects. */
  String body(Arguments arguments, String by, boolean dryRun) {
    JsonText json = new JsonText();
    for (Field field : fields) {
      if (field.option().value().equals(Optional.of(NUMBER))) {
        arguments
            .value(field.option().name())
            .ifPresent(value -> json.number(field.name(), Long.parseLong(value)));
      } else if (field.option().value().equals(Optional.of(YES_NO))) {
        arguments
            .value(field.option().name())
            .ifPresent(value -> json.flag(field.name(), value.equals("yes")));
      } else if (field.option().value().isPresent()) {
        arguments.value(field.option().name()).ifPresent(value -> json.text(field.name(), value));
      } else if (arguments.has(field.option().name())) {
        json.flag(field.name(), true);
      }
    }
    When.of(arguments).ifPresent(at -> json.text("at", at.toString()));
    if (dryRun) {
      json.flag("dryRun", true);
    }
    return json.text("by", by).end();
  }

  /** What is wrong with the options, beyond their form; empty when nothing is. */
  Optional<String> problem(Arguments arguments) {
    if (arguments.has(WAIT.name()) && arguments.has(NO_WAIT.name())) {
      return Optional.of("give --wait or --no-wait, not both");
    }
    Optional<String> odd =
        timeoutProblem(arguments)
            .or(() -> odd(arguments, NUMBER, "[0-9]{1,4}"))
            .or(() -> odd(arguments, YES_NO, "yes|no"))
            .or(() -> When.problem(arguments));
    if (odd.isPresent()) {
      return odd;
    }
    return fields.stream()
        .filter(field -> field.required() && !arguments.has(field.option().name()))
        .map(field -> field.option().form() + " is missing")
        .findFirst();
  }

  static Optional<String> timeoutProblem(Arguments arguments) {
    return arguments
        .value(TIMEOUT.name())
        .filter(text -> Amounts.duration(text).isEmpty())
        .map(text ->
            "%s must be %s, and more than zero; got: %s"
                .formatted(TIMEOUT.name(), DurationText.ALLOWED, text));
  }

  private Optional<String> odd(Arguments arguments, String kind, String allowed) {
    return fields.stream()
        .filter(field -> field.option().value().equals(Optional.of(kind)))
        .map(field -> field.option().name())
        .filter(name -> arguments.value(name).filter(value -> !value.matches(allowed)).isPresent())
        .findFirst()
        .map(name ->
            "%s is %s, got: %s"
                .formatted(
                    name,
                    kind.equals(NUMBER) ? "a number" : "yes or no",
                    arguments.value(name).orElseThrow()));
  }

  /** The node that the goal is about, if one was named. */
  Optional<String> target(Arguments arguments) {
    boolean isMember = goal == Goal.MEMBER || goal == Goal.GONE || goal == Goal.TASK;
    return arguments.value(isMember ? "--node" : "--target");
  }
}
