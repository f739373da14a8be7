package dev.regent.controller.http.view;

import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.config.settings.timing.Profile;
import dev.regent.controller.http.view.text.Words;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProfileName;
import dev.regent.protocol.Session;
import dev.regent.protocol.report.SilenceSummary;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Advice on the choice of a timing profile, based on the primary's observed silences (gaps in its
 * lease renewals or in PostgreSQL's responses) and on its round-trip times.
 *
 * @param observedMs how long the reporting nodes were the primary during the last seven days
 * @param shortestSafe the recommended profile. It has the shortest lease among the profiles that
 *     suit the round trip and would have caused no more failovers than the longest lease. {@code
 *     lan} qualifies only in a synchronous mode. The value is absent if no profile suits the round
 *     trip, or if it would shorten the current lease after less than a day of observation.
 * @param text the conclusion, in a sentence or two
 * @param silences the longest silences, the longest first
 * @param roundTrip from the primary to the farthest voter, once it has been measured
 */
public record LeaseAdvice(
    long observedMs,
    List<ProfileView> profiles,
    Optional<String> shortestSafe,
    String text,
    List<SilenceView> silences,
    Optional<RoundTripView> roundTrip) {

  /**
   * How long the primary must be observed before a shorter profile is advised. Backups and
   * snapshots, which cause most stalls, usually run once a day.
   */
  private static final Duration ENOUGH = Duration.ofDays(1);

  private static final int SHOWN = 5;

  private static final String TOO_EARLY =
      "Keep the current profile until the primary has been observed for a whole day.";
  private static final String TOO_FAR = "No profile suits that distance, so use a nearer machine.";

  /** A profile, the silence and round trip that it tolerates, and the failovers it would cause. */
  public record ProfileView(
      String profile, long ttlMs, long toleratesMs, long roundTripMs, int failovers) {}

  /** The time that a message from one node to another and its answer take. */
  public record RoundTripView(String from, String to, long durationMs) {}

  /**
   * One silence of a primary.
   *
   * @param cause {@code renewal} if the primary did not renew its lease, or {@code postgres} if
   *     PostgreSQL did not answer or could not write its WAL
   * @param cutShort whether a failover ended it, so that its real length is unknown
   */
  public record SilenceView(
      String node, String endedAt, long durationMs, String cause, boolean cutShort) {}

  static LeaseAdvice of(VoterState voter, Duration ttl) {
    Map<NodeId, SilenceSummary> nodes = summaries(voter);
    long observed = nodes.values().stream().mapToLong(SilenceSummary::observedMillis).sum();
    List<ProfileView> profiles =
        Stream.of(ProfileName.values()).map(name -> profile(name, nodes.values())).toList();
    boolean isSynchronous =
        voter.replica().state().filter(state -> state.mode().isSynchronous()).isPresent();
    int unavoidable = profiles.getLast().failovers();
    Optional<RoundTripView> roundTrip = roundTrip(voter, nodes);
    long distance = roundTrip.map(RoundTripView::durationMs).orElse(0L);
    List<ProfileView> quiet =
        profiles.reversed().stream()
            .takeWhile(one -> one.failovers() == unavoidable)
            .filter(one -> isSynchronous || !one.profile().equals(Words.of(ProfileName.LAN)))
            .toList();
    Optional<ProfileView> safe =
        quiet.stream()
            .filter(one -> distance <= one.roundTripMs())
            .reduce((_, shorter) -> shorter)
            .filter(one -> one.ttlMs() >= ttl.toMillis() || observed >= ENOUGH.toMillis());
    String otherwise = distance > profiles.getLast().roundTripMs() ? TOO_FAR : TOO_EARLY;
    return new LeaseAdvice(
        observed,
        profiles,
        safe.map(ProfileView::profile),
        roundTrip.map(trip -> tooFar(trip, quiet)).orElse("")
            + safe.map(LeaseAdvice::text).orElse(otherwise),
        longest(nodes),
        roundTrip);
  }

  private static Map<NodeId, SilenceSummary> summaries(VoterState voter) {
    Map<NodeId, SilenceSummary> nodes = new TreeMap<>();
    voter
        .observations()
        .reports()
        .forEach((node, heard) -> heard.what().silences().ifPresent(one -> nodes.put(node, one)));
    return nodes;
  }

  /**
   * Returns the round trip that the current primary has measured. The last report of an earlier
   * primary may still contain one, which is ignored.
   */
  private static Optional<RoundTripView> roundTrip(
      VoterState voter, Map<NodeId, SilenceSummary> nodes) {
    return voter
        .replica()
        .state()
        .flatMap(state -> state.phase().lastHolder())
        .map(Session::node)
        .flatMap(primary ->
            Optional.ofNullable(nodes.get(primary))
                .flatMap(SilenceSummary::farthest)
                .map(far -> new RoundTripView(primary.name(), far.voter().name(), far.millis())));
  }

  /**
   * Returns a sentence that names the longest profile that is ruled out only by the round-trip
   * time, or an empty text if there is none.
   */
  private static String tooFar(RoundTripView trip, List<ProfileView> longestFirst) {
    return longestFirst.stream()
        .filter(one -> trip.durationMs() > one.roundTripMs())
        .findFirst()
        .map(one ->
            "Node %s is %d ms away, which is too far for %s. "
                .formatted(trip.to(), trip.durationMs(), one.profile()))
        .orElse("");
  }

  private static ProfileView profile(ProfileName name, Collection<SilenceSummary> nodes) {
    LeaseTimings lease = Profile.of(name).lease();
    return new ProfileView(
        Words.of(name),
        lease.ttl().toMillis(),
        lease.toleratedSilence().toMillis(),
        Profile.of(name).election().longestRoundTrip().toMillis(),
        nodes.stream().mapToInt(node -> node.failovers(name)).sum());
  }

  private static String text(ProfileView safe) {
    return "The shortest safe profile is %s. %s"
        .formatted(
            safe.profile(),
            safe.failovers() == 0
                ? "It would have caused no failover."
                : "No profile would have caused fewer failovers.");
  }

  private static List<SilenceView> longest(Map<NodeId, SilenceSummary> nodes) {
    return nodes.entrySet().stream()
        .flatMap(node ->
            node.getValue().longest().stream()
                .map(one ->
                    new SilenceView(
                        node.getKey().name(),
                        one.endedAt().truncatedTo(ChronoUnit.SECONDS).toString(),
                        one.millis(),
                        one.postgres() ? "postgres" : "renewal",
                        one.cutShort())))
        .sorted(Comparator.comparingLong(SilenceView::durationMs).reversed())
        .limit(SHOWN)
        .toList();
  }
}
