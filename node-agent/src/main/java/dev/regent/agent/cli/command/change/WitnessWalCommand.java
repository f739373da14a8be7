package dev.regent.agent.cli.command.change;

import dev.regent.agent.cli.SubCommand;
import dev.regent.agent.cli.client.ClusterClient;
import dev.regent.agent.cli.client.DatabaseSelection;
import dev.regent.agent.cli.client.JsonBuilder;
import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.command.CommandGroup;
import dev.regent.agent.cli.command.DatabaseCommand;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.text.ByteFormat;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code regent witness-wal enable} and {@code regent witness-wal disable}. */
public final class WitnessWalCommand extends DatabaseCommand {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /**
   * How long warnings about the witness are ignored. Until the primary has had time to connect to
   * the witness again, a warning may date from before the command.
   */
  private static final Duration PATIENCE = Duration.ofSeconds(8);

  private static final Pattern SIZE =
      Pattern.compile("(?i)(\\d{1,7}(?:\\.\\d{1,3})?) ?([MGT])(?:i?B)?");
  private static final Option MAX_SIZE =
      Option.value(
          "--max-size",
          "SIZE",
          "Keep at most this much WAL, such as 20GB. By default, the witness's free space is"
              + " the limit.");
  private static final Option PORT =
      Option.value("--port", "PORT", "Use this TCP port on the witness. The default is 7483.");
  private static final Option NODE =
      Option.value("--node", "NODE", "Use this witness, if there are several.");
  private static final Syntax ENABLE =
      new Syntax(
              "witness-wal enable",
              """
              Send the primary's WAL to the witness, encrypted. While the standby is away, the
              witness confirms commits in its place, so that each is still on two machines. The
              command prints what that will add to a commit. Run it again to change the size.
              """,
              CommonOptions.with(MAX_SIZE, PORT, NODE, ChangeDefinition.DRY_RUN))
          .withExamples("regent witness-wal enable --max-size 20GB");
  private static final Syntax DISABLE =
      new Syntax(
              "witness-wal disable",
              """
              Stop sending WAL to the witness, which then deletes its store. In protection mode,
              this takes effect only when a standby confirms commits.
              """,
              CommonOptions.with(ChangeDefinition.DRY_RUN))
          .withExamples("regent witness-wal disable");
  private final boolean enables;

  private WitnessWalCommand(boolean enables) {
    super(enables ? ENABLE : DISABLE, "");
    this.enables = enables;
  }

  public static SubCommand group() {
    return new CommandGroup(
        "witness-wal",
        "Keep commits on the witness while the standby is away",
        List.of(enable(), new WitnessWalCommand(false)));
  }

  public static WitnessWalCommand enable() {
    return new WitnessWalCommand(true);
  }

  static Optional<Long> megabytes(String text) {
    return Optional.of(SIZE.matcher(text.strip()))
        .filter(Matcher::matches)
        .map(size ->
            Math.round(
                Double.parseDouble(size.group(1))
                    * (1 << (10 * "MGT".indexOf(size.group(2).toUpperCase(Locale.ROOT))))))
        .filter(megabytes -> megabytes <= Integer.MAX_VALUE);
  }

  @Override
  protected String problem(Arguments arguments) {
    return arguments
        .value(MAX_SIZE.name())
        .filter(size -> megabytes(size).isEmpty())
        .map("--max-size must be a size from 64MB to 1TB, with its unit; got: "::concat)
        .or(() ->
            arguments
                .value(PORT.name())
                .filter(port -> !port.matches("\\d{1,9}"))
                .map("--port must be a whole number, got: "::concat))
        .orElse("");
  }

  @Override
  protected int run(Request request, DatabaseSelection.Made.One database) {
    OutcomeReporter outcome = new OutcomeReporter(name(), database.name(), request);
    JsonBuilder body =
        new JsonBuilder()
            .flag("dryRun", request.arguments().has(ChangeDefinition.DRY_RUN.name()))
            .text("by", request.terminal().person());
    CompletionWaiter waiter = new CompletionWaiter(outcome, database.path(), Patience.of(TIMEOUT));
    if (!enables) {
      return new CommandCall(outcome, database.path() + "/disable-witness-wal", body.end())
          .give(revision -> waiter.until(revision, WitnessWalCommand::stopped));
    }
    Optional<JsonObject> status =
        request.nodes().read(database.path()).map(ClusterClient.Read::json);
    if (status.isEmpty()) {
      return outcome.end(
          OutcomeReporter.End.UNREACHABLE, String.join("; ", request.nodes().failures()));
    }
    Optional<JsonObject> current = status.get().object("witnessWal");
    List<String> witnesses =
        request
            .arguments()
            .value(NODE.name())
            .or(() -> current.flatMap(one -> one.text("node")))
            .map(List::of)
            .orElseGet(() -> witnesses(status.get()));
    if (witnesses.size() != 1) {
      return outcome.end(
          OutcomeReporter.End.REFUSED,
          witnesses.isEmpty()
              ? "this cluster has no witness"
              : "choose one of the witnesses with --node: " + String.join(", ", witnesses));
    }
    return new CommandCall(
            outcome,
            database.path() + "/enable-witness-wal",
            withLimits(body.text("node", witnesses.getFirst()), request.arguments(), current))
        .give(revision -> waiter.until(revision, now -> progress(now, outcome.elapsed())));
  }

  private static List<String> witnesses(JsonObject status) {
    return status.objects("voters").stream()
        .filter(voter -> voter.is("witness"))
        .map(voter -> voter.shown("node"))
        .toList();
  }

  /**
   * Adds the port and the size limit to the body. An option that is left out keeps its present
   * value.
   */
  private static String withLimits(
      JsonBuilder body, Arguments arguments, Optional<JsonObject> current) {
    arguments
        .value(PORT.name())
        .map(Long::parseLong)
        .or(() -> current.flatMap(one -> one.number("port")))
        .ifPresent(port -> body.number("port", port));
    arguments
        .value(MAX_SIZE.name())
        .flatMap(WitnessWalCommand::megabytes)
        .or(() -> current.flatMap(one -> one.number("maxBytes")).map(bytes -> bytes >> 20))
        .ifPresent(size -> body.number("maxMegabytes", size));
    return body.end();
  }

  private static CompletionCondition.Progress progress(JsonObject status, Duration elapsed) {
    Optional<JsonObject> witness = status.object("witnessWal").filter(one -> one.is("enabled"));
    if (witness.isEmpty()) {
      return new CompletionCondition.Progress.Missed("it was disabled in the meantime");
    }
    if (witness.get().is("receiving") && witness.get().number("flushMicros").isPresent()) {
      return new CompletionCondition.Progress.Reached(costs(witness.get()));
    }
    List<String> problems =
        status.objects("alerts").stream()
            .filter(alert -> alert.shown("code").equals(WarningCode.WITNESS_WAL.text()))
            .map(alert -> alert.shown("message"))
            .toList();
    return problems.isEmpty() || elapsed.compareTo(PATIENCE) < 0
        ? new CompletionCondition.Progress.Going()
        : new CompletionCondition.Progress.Missed(
            "it is enabled, and starts by itself once this is fixed: "
                + String.join("; ", problems));
  }

  private static String costs(JsonObject witness) {
    double roundTrip = witness.number("roundTripMicros").orElse(0L) / 1000.0;
    double flush = witness.number("flushMicros").orElse(0L) / 1000.0;
    return String.format(
        Locale.ROOT,
        "%s keeps WAL, and has room for %s more. While the standby is away, each commit will wait"
            + " about %.1f ms for it: %.1f ms for the round trip and %.1f ms for its disk",
        witness.shown("node"),
        ByteFormat.of(witness.number("roomBytes").orElse(0L)),
        roundTrip + flush,
        roundTrip,
        flush);
  }

  private static CompletionCondition.Progress stopped(JsonObject status) {
    Optional<JsonObject> witness = status.object("witnessWal");
    if (witness.isEmpty()) {
      return new CompletionCondition.Progress.Reached("the witness no longer keeps WAL");
    }
    return witness.get().is("enabled")
        ? new CompletionCondition.Progress.Missed("it was enabled in the meantime")
        : new CompletionCondition.Progress.Going();
  }
}
