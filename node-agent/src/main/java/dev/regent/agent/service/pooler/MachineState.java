package dev.regent.agent.service.pooler;

import dev.regent.protocol.pooler.PoolerPort;
import dev.regent.protocol.pooler.PoolerReport;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The state of the pooler on a machine outside the cluster ({@link ApplicationPooler}). The machine
 * shows the state to each data node as the {@code application_name} of its SQL session, which can
 * have 63 characters.
 *
 * @param answered the ID of a data node's request that poolers hold back new transactions (see
 *     {@link DrainRequests}). It is present once all of the machine's PgBouncer processes have
 *     acted on that request.
 */
record MachineState(Activity activity, Optional<Long> answered, PoolerReport.Load load) {
  private static final Pattern FORM =
      Pattern.compile(
          "pooler (serving|paused|draining|down) (-|-?\\d{1,18})"
              + " (\\d{1,5}) (\\d{1,5}) (\\d{1,7}) (\\d{1,5})");
  private static final long LONGEST_WAIT_MILLIS = 9_999_999;

  /**
   * What the pooler is doing. It is draining while one of its transactions is still open on a
   * server that is about to stop.
   */
  enum Activity {
    SERVING,
    PAUSED,
    DRAINING,
    DOWN
  }

  static MachineState of(List<PoolerReport.Port> ports) {
    List<Optional<Long>> answers =
        ports.stream().map(PoolerReport.Port::answered).distinct().toList();
    List<PoolerReport.Load> loads = ports.stream().map(PoolerReport.Port::load).toList();
    return new MachineState(
        activity(ports),
        answers.size() == 1 ? answers.getFirst() : Optional.empty(),
        new PoolerReport.Load(
            loads.stream().mapToInt(PoolerReport.Load::clients).sum(),
            loads.stream().mapToInt(PoolerReport.Load::waiting).sum(),
            loads.stream().mapToLong(PoolerReport.Load::longestWaitMillis).max().orElse(0),
            loads.stream().mapToInt(PoolerReport.Load::servers).sum()));
  }

  private static Activity activity(List<PoolerReport.Port> ports) {
    if (ports.stream().anyMatch(port -> port.blocker().isPresent())) {
      return Activity.DRAINING;
    }
    if (ports.size() < PoolerPort.values().length
        || ports.stream().anyMatch(port -> port.refusal().isPresent())) {
      return Activity.DOWN;
    }
    return ports.stream().anyMatch(PoolerReport.Port::paused) ? Activity.PAUSED : Activity.SERVING;
  }

  String text() {
    return "pooler %s %s %d %d %d %d"
        .formatted(
            activity.name().toLowerCase(Locale.ROOT),
            answered.map(String::valueOf).orElse("-"),
            load.clients(),
            load.waiting(),
            Math.min(load.longestWaitMillis(), LONGEST_WAIT_MILLIS),
            load.servers());
  }

  static Optional<MachineState> parse(String text) {
    return Optional.of(FORM.matcher(text))
        .filter(Matcher::matches)
        .map(parts ->
            new MachineState(
                Activity.valueOf(parts.group(1).toUpperCase(Locale.ROOT)),
                Optional.of(parts.group(2)).filter(id -> !id.equals("-")).map(Long::valueOf),
                new PoolerReport.Load(
                    Integer.parseInt(parts.group(3)),
                    Integer.parseInt(parts.group(4)),
                    Long.parseLong(parts.group(5)),
                    Integer.parseInt(parts.group(6)))));
  }
}
