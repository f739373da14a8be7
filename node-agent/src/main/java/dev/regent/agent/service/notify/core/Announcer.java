package dev.regent.agent.service.notify.core;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.notify.Announced;
import dev.regent.protocol.notify.Notice;
import dev.regent.protocol.notify.Problem;
import dev.regent.protocol.state.Promotion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides which problems and promotions must be announced to the webhooks and the notification
 * program (Q11). The ledger has a record of what has been announced and what is still undelivered.
 * A new coordinator starts from that record, so it repeats whatever an earlier coordinator may have
 * failed to deliver.
 */
public final class Announcer {
  private static final int MOST_PROBLEMS = 1000;

  private final String source;
  private final long sequence;
  private final TimelineId timeline;
  private final SortedMap<String, ProblemTrack> tracks;

  /** A problem that exists now. */
  public record Finding(Problem problem, String text, Cause cause) {
    public Finding(Problem problem, String text) {
      this(problem, text, Cause.FAULT);
    }

    private Finding and(Finding other) {
      return new Finding(problem, text + "; " + other.text, cause);
    }
  }

  /** The messages to send, and the announcer's state after them. */
  public record Step(Announcer next, List<Notification> messages) {}

  private Announcer(
      String source, long sequence, TimelineId timeline, SortedMap<String, ProblemTrack> tracks) {
    this.source = source;
    this.sequence = sequence;
    this.timeline = timeline;
    this.tracks = tracks;
  }

  /**
   * Creates an announcer from the ledger's record.
   *
   * @param source a prefix that distinguishes the message IDs of this cluster from those of others
   */
  public static Announcer from(String source, Announced known, MonotonicTime now) {
    SortedMap<String, ProblemTrack> tracks = new TreeMap<>();
    for (Notice open : known.open()) {
      tracks.put(
          ProblemTrack.key(open.problem()),
          ProblemTrack.of(open.problem(), Optional.of(open.subject()), now));
    }
    return new Announcer(source, known.sequence(), known.timeline(), tracks);
  }

  public Step see(List<Finding> findings, MonotonicTime now) {
    SortedMap<String, ProblemTrack> next = new TreeMap<>(tracks);
    SortedMap<String, Finding> current = new TreeMap<>();
    for (Finding finding : findings) {
      String key = ProblemTrack.key(finding.problem());
      current.merge(key, finding, Finding::and);
      if (next.size() < MOST_PROBLEMS) {
        next.putIfAbsent(key, ProblemTrack.of(finding.problem(), Optional.empty(), now));
      }
    }
    List<Notification> messages = new ArrayList<>();
    next.replaceAll((_, before) -> {
      ProblemTrack track = before.seen(findingOf(before, current), now);
      Optional<ProblemTrack> after = track.announced(source + "-" + sequence, now);
      after.ifPresent(one -> messages.add(one.beginning().orElseGet(track::end)));
      return after.orElse(track);
    });
    next.values().removeIf(track -> track.isForgotten(now));
    return new Step(new Announcer(source, sequence, timeline, next), List.copyOf(messages));
  }

  private static Optional<Finding> findingOf(ProblemTrack track, Map<String, Finding> current) {
    return Optional.ofNullable(current.get(ProblemTrack.key(track.problem())))
        .or(() -> current.values().stream().filter(one -> continues(track, one)).findFirst());
  }

  /**
   * Returns whether a finding continues a tracked problem, so that no end is announced. That is the
   * case if only the severity has changed, or if the cause of an announced lack of redundancy has
   * changed between planned work and a fault.
   */
  private static boolean continues(ProblemTrack track, Finding finding) {
    Problem problem = track.problem();
    return track.present()
        && finding.problem().code().equals(problem.code())
        && (finding.problem().node().equals(problem.node())
            || (problem.code().equals(PlannedWork.NOT_REDUNDANT) && track.subject().isPresent()));
  }

  public boolean isNews(Promotion promotion) {
    return !promotion.timeline().equals(timeline);
  }

  /**
   * Announces a promotion. The message's ID contains the timeline, which is unique to each
   * promotion (S5).
   */
  public Step promoted(Promotion promotion, Finding what) {
    var message =
        new Notification(
            Notice.Kind.PROMOTED,
            source + "-timeline-" + promotion.timeline(),
            what.problem(),
            what.text());
    return new Step(
        new Announcer(source, sequence, promotion.timeline(), tracks), List.of(message));
  }

  /** Returns the message that announced each problem whose end has not been announced yet. */
  public List<Notification> open() {
    return tracks.values().stream().flatMap(track -> track.beginning().stream()).toList();
  }

  /** Returns what the ledger should record, given the messages that wait for each receiver. */
  public Announced toRecord(SortedMap<String, List<Notification>> waiting) {
    // The messages are listed in the order of the longest queue, followed by those that only other
    // queues have. The order is not always chronological: a shorter queue may hold an older message
    // that only its own receiver has refused.
    List<Notice> undelivered =
        waiting.values().stream()
            .sorted(Comparator.comparingInt(queue -> -queue.size()))
            .flatMap(List::stream)
            .map(Notification::notice)
            .distinct()
            .toList();
    return new Announced(
        sequence + 1,
        timeline,
        open().stream().limit(Announced.MAX_OPEN).map(Notification::notice).toList(),
        undelivered.stream()
            .skip(Math.max(0, undelivered.size() - Announced.MAX_UNDELIVERED))
            .toList(),
        List.copyOf(waiting.keySet()));
  }

  /** Returns the messages that an earlier coordinator has left undelivered. */
  public static List<Notification> leftOver(Announced known) {
    return known.undelivered().stream()
        .map(one ->
            new Notification(
                one.kind(),
                one.subject(),
                one.problem(),
                "This message was delayed. See regent status and regent history for the details."))
        .toList();
  }

  /**
   * Returns whether the beginning of a problem has been announced since the last ledger record. The
   * ID of such a message is derived from that record's sequence number, so the next coordinator
   * would reuse the ID unless another record is written.
   */
  public boolean hasUsedIds() {
    return tracks.values().stream().anyMatch(track -> track.unrecorded() > 0);
  }

  public Announcer recorded() {
    SortedMap<String, ProblemTrack> next = new TreeMap<>(tracks);
    next.replaceAll((_, track) -> track.recorded());
    return new Announcer(source, sequence + 1, timeline, next);
  }
}
