package dev.regent.controller.http.health;

import dev.regent.controller.role.view.Backlog;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.role.witness.WitnessOrders;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.message.WitnessOrder;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.text.ByteFormat;
import dev.regent.protocol.witness.RelayReport;
import dev.regent.protocol.witness.StoreMark;
import dev.regent.protocol.witness.WitnessWal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A witness that keeps WAL, as the status shows it.
 *
 * @param receiving whether it has caught up with the primary
 * @param counted whether it is in the synchronous set
 * @param timeLeftMs how long its free space would last at the recent rate of WAL, if no standby
 *     received that WAL and the witness had to keep all of it
 * @param text describes for the operator where new commits are stored
 */
public record WitnessWalView(
    String node,
    int port,
    long maxBytes,
    boolean enabled,
    boolean receiving,
    boolean counted,
    Optional<Long> usedBytes,
    Optional<Long> roomBytes,
    Optional<Long> timeLeftMs,
    Optional<Long> roundTripMicros,
    Optional<Long> flushMicros,
    String text) {

  public static Optional<WitnessWalView> of(VoterState voter, MonotonicTime now) {
    return voter
        .replica()
        .state()
        .flatMap(state ->
            state
                .witnessWal()
                .map(witness ->
                    of(
                        state,
                        witness,
                        voter.freshReports(now).stream()
                            .filter(report -> state.isLastPromoted(report.session().node()))
                            .findFirst()
                            .flatMap(NodeReport::relay),
                        voter.observations())));
  }

  private static WitnessWalView of(
      DatabaseState state, WitnessWal witness, Optional<RelayReport> relay, Observations seen) {
    boolean counted = state.countedWitness().isPresent();
    boolean receiving =
        relay
            .flatMap(RelayReport::store)
            .filter(store ->
                !counted || witness.store().map(StoreMark::id).equals(Optional.of(store.id())))
            .isPresent();
    Optional<RelayReport.Usage> usage = relay.flatMap(RelayReport::usage);
    Optional<Duration> left =
        usage
            .filter(one -> receiving && one.bytesPerSecond() > 0)
            .map(one -> Duration.ofSeconds(one.roomBytes() / one.bytesPerSecond()));
    return new WitnessWalView(
        witness.node().name(),
        witness.plan().port(),
        witness.plan().maxBytes(),
        witness.enabled(),
        receiving,
        counted,
        usage.map(RelayReport.Usage::bytes),
        usage.map(RelayReport.Usage::roomBytes),
        left.map(Duration::toMillis),
        usage.flatMap(RelayReport.Usage::roundTrip).map(TimeUnit.MICROSECONDS::convert),
        usage.flatMap(RelayReport.Usage::flushTime).map(TimeUnit.MICROSECONDS::convert),
        place(state, witness.node(), receiving)
            + relay
                .flatMap(RelayReport::start)
                .filter(_ -> receiving)
                .map(start -> gap(state, start, seen))
                .orElse("")
            + usage.filter(_ -> receiving).map(one -> room(one, left)).orElse(""));
  }

  private static String place(DatabaseState state, NodeId witness, boolean receiving) {
    String primary = state.lastPromoted().map(last -> last.node().name()).orElse("the primary");
    if (state.sync().contains(witness)) {
      return receiving
          ? "new commits are on %s and on %s"
              .formatted(
                  primary,
                  state.sync().members().stream()
                      .map(NodeId::name)
                      .collect(Collectors.joining(" or ")))
          : "%s is not receiving WAL, so the second copy of recent commits is unconfirmed"
              .formatted(witness);
    }
    String own =
        receiving
            ? "%s is ready to stand in for a standby".formatted(witness)
            : "%s is not receiving WAL".formatted(witness);
    return state.syncRule().required() == 0
        ? "new commits are on %s only; %s".formatted(primary, own)
        : own;
  }

  /**
   * Returns a warning if no standby is known to have reached the start of the witness's WAL, and
   * otherwise an empty text. The witness's WAL helps only a standby that has all WAL before that
   * start (N5).
   */
  private static String gap(DatabaseState state, Lsn start, Observations seen) {
    List<NodeId> standbys =
        state
            .lastPromoted()
            .flatMap(last -> WitnessOrders.of(state, last.node()))
            .map(WitnessOrder::keptFor)
            .orElse(List.of());
    List<Lsn> known =
        standbys.stream()
            .flatMap(node -> seen.position(node).stream())
            .map(WalPosition::lsn)
            .toList();
    if (known.stream().anyMatch(end -> end.isAtLeast(start))) {
      return "";
    }
    String verdict =
        known.size() < standbys.size()
            ? "it is not known whether a standby could take over"
            : "no standby could take over";
    return ", but %s: the witness's WAL begins at %s, and no standby has reported that position"
        .formatted(verdict, start);
  }

  private static String room(RelayReport.Usage usage, Optional<Duration> left) {
    return "; the witness holds %s and has room for %s"
            .formatted(ByteFormat.of(usage.bytes()), ByteFormat.of(usage.roomBytes()))
        + left.filter(time -> time.toDays() < 7)
            .map(time -> " (about %s without a standby)".formatted(Backlog.spoken(time)))
            .orElse("");
  }

  /**
   * Returns a problem if the witness is in the synchronous set but is not receiving WAL. Such a
   * witness may have acknowledged commits that no standby has, so a failover needs its WAL.
   */
  public Optional<String> obstacle() {
    return Optional.of(
            "a failover needs the WAL of the witness %s, which is not receiving it".formatted(node))
        .filter(_ -> counted && !receiving);
  }
}
