package dev.regent.controller.http.view;

import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.config.settings.timing.Profile;
import dev.regent.controller.http.view.text.Words;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProfileName;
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
 * What the silences that the data nodes have reported say about the choice of a profile.
 *
 * @param observedMs how long the reporting nodes were the primary during the last days
 * @param shortestSafe the shortest profile that would have caused no more failovers than the
 *     longest one. It is absent if it is shorter than the lease in force and evidence is lacking.
 * @param text the conclusion, in a sentence or two
 * @param silences the longest silences, the longest first
 */
public record LeaseAdvice(
    long observedMs,
    List<ProfileView> profiles,
    Optional<String> shortestSafe,
    String text,
    List<SilenceView> silences) {

  /** Backups and snapshots, which cause most stalls, usually run once a day. */
  private static final Duration ENOUGH = Duration.ofDays(1);

  private static final int SHOWN = 5;

  /** A profile, the silence that it tolerates, and how many failovers it would have caused. */
  public record ProfileView(String profile, long ttlMs, long toleratesMs, int failovers) {}

  /**
   * One silence of a primary.
   *
   * @param cause renewal or postgres
   * @param cutShort whether a failover ended it, so that its real length is unknown
   */
  public record SilenceView(
      String node, String endedAt, long durationMs, String cause, boolean cutShort) {}

  static LeaseAdvice of(VoterState voter, Duration ttl) {
    Map<NodeId, SilenceSummary> nodes = new TreeMap<>();
    voter
        .observations()
        .reports()
        .forEach((node, heard) -> heard.what().silences().ifPresent(one -> nodes.put(node, one)));
    long observed = nodes.values().stream().mapToLong(SilenceSummary::observedMillis).sum();
    List<ProfileView> profiles =
        Stream.of(ProfileName.values()).map(name -> profile(name, nodes.values())).toList();
    boolean isSynchronous =
        voter.replica().state().filter(state -> state.mode().isSynchronous()).isPresent();
    int unavoidable = profiles.getLast().failovers();
    Optional<ProfileView> safe =
        profiles.reversed().stream()
            .takeWhile(one -> one.failovers() == unavoidable)
            .filter(one -> isSynchronous || !one.profile().equals(Words.of(ProfileName.LAN)))
            .reduce((_, shorter) -> shorter)
            .filter(one -> one.ttlMs() >= ttl.toMillis() || observed >= ENOUGH.toMillis());
    return new LeaseAdvice(
        observed,
        profiles,
        safe.map(ProfileView::profile),
        safe.map(LeaseAdvice::text)
            .orElse(
                "Keep the current profile until the primary has been observed for a whole day."),
        longest(nodes));
  }

  private static ProfileView profile(ProfileName name, Collection<SilenceSummary> nodes) {
    LeaseTimings lease = Profile.of(name).lease();
    return new ProfileView(
        Words.of(name),
        lease.ttl().toMillis(),
        lease.toleratedSilence().toMillis(),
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
