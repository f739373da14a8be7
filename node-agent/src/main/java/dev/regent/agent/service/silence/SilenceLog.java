package dev.regent.agent.service.silence;

import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.ProfileName;
import dev.regent.protocol.report.SilenceSummary;
import dev.regent.protocol.report.SilenceSummary.Silence;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The longest silences of this node during the last days, and how long it was the primary. A
 * silence is a time in which the primary did not renew its lease, or its PostgreSQL did not answer.
 * The log is bounded and thread-safe, and none of its methods blocks.
 */
public final class SilenceLog {

  /**
   * The maximum number of silences. Beyond it, the shortest ones are dropped. A hang that a
   * failover ended counts as the longest, because its real length is unknown.
   */
  static final int MOST = 500;

  private static final Comparator<Silence> LONGEST_FIRST =
      Comparator.comparing(Silence::cutShort).thenComparingLong(Silence::millis).reversed();

  private final InstantSource wall;
  private final List<Silence> silences = new ArrayList<>();
  private final SortedMap<Long, Long> millisByDay = new TreeMap<>();
  private Optional<SilenceSummary.RoundTrip> farthest = Optional.empty();

  /**
   * What is stored across restarts.
   *
   * @param millisByDay how long this node was the primary on each day, keyed by the number of days
   *     since 1970
   */
  record Content(List<Silence> silences, Map<Long, Long> millisByDay) {}

  public SilenceLog(InstantSource wall) {
    this.wall = wall;
  }

  synchronized void served(Duration time) {
    millisByDay.merge(day(wall.instant()), time.toMillis(), Long::sum);
  }

  synchronized void setFarthest(Optional<SilenceSummary.RoundTrip> voter) {
    farthest = voter;
  }

  /**
   * Records a silence that the guard has measured: an unusually long time between two lease
   * renewals.
   */
  public void renewalWasLate(Duration length) {
    silent(length, false, false);
  }

  void silent(Duration length, boolean postgres, boolean cutShort) {
    Silence silence = new Silence(wall.instant(), length.toMillis(), postgres, cutShort);
    add(new Content(List.of(silence), Map.of()));
  }

  synchronized void add(Content more) {
    more.millisByDay().forEach((day, millis) -> millisByDay.merge(day, millis, Long::sum));
    silences.addAll(more.silences());
    expire();
    silences.sort(LONGEST_FIRST);
    silences.subList(Math.min(MOST, silences.size()), silences.size()).clear();
  }

  synchronized Content content() {
    expire();
    return new Content(List.copyOf(silences), Map.copyOf(millisByDay));
  }

  /** Returns the summary that this node reports to the others. */
  public synchronized SilenceSummary summary() {
    expire();
    return new SilenceSummary(
        millisByDay.values().stream().mapToLong(Long::longValue).sum(),
        Stream.of(ProfileName.values())
            .map(name -> new SilenceSummary.Failovers(name.name(), failovers(name)))
            .filter(failovers -> failovers.count() > 0)
            .toList(),
        silences.stream().limit(SilenceSummary.LONGEST).toList(),
        farthest);
  }

  private int failovers(ProfileName name) {
    LeaseTimings lease = Profile.of(name).lease();
    long renewal = lease.toleratedSilence().toMillis();
    long hang = lease.isShorterThanPatience() ? lease.patience().toMillis() : renewal;
    return (int)
        silences.stream()
            .filter(one -> one.cutShort() || one.millis() >= (one.postgres() ? hang : renewal))
            .count();
  }

  /**
   * Drops entries that are at least {@link SilenceSummary#DAYS} days old. Entries dated that far in
   * the future are dropped too, because they were recorded while the clock was wrong.
   */
  private void expire() {
    long today = day(wall.instant());
    silences.removeIf(silence -> Math.abs(today - day(silence.endedAt())) >= SilenceSummary.DAYS);
    millisByDay.keySet().removeIf(day -> Math.abs(today - day) >= SilenceSummary.DAYS);
  }

  private static long day(Instant at) {
    return Duration.between(Instant.EPOCH, at).toDays();
  }
}
