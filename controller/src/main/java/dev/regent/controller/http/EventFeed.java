package dev.regent.controller.http;

import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.regent.controller.http.history.EntrySummary;
import dev.regent.controller.http.history.HistoryQueries;
import dev.regent.controller.http.history.HistoryService;
import dev.regent.controller.http.view.StatusView;
import dev.regent.controller.http.view.StatusViews;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Revision;
import dev.regent.protocol.journal.Entry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * The server-sent events of one client: each new history entry, and the cluster's status at regular
 * intervals. The feed checks for new entries once in every {@link #BEAT}. A client that reconnects
 * names the last entry it saw, and is sent the entries that it has missed, as far as they are among
 * the last {@value HistoryQueries#MAX_ENTRIES} that this node has stored.
 *
 * <p>One thread at a time serves a client. Events are produced only when the client has taken the
 * previous ones, so a slow client gets fewer status events and nothing piles up.
 */
final class EventFeed {
  private static final Duration BEAT = Duration.ofMillis(100);

  /**
   * How often the status is sent while there is a quorum and a primary. Ages and lag change
   * constantly, but a person cannot read them faster than this.
   */
  private static final Duration STATUS_AT_REST = Duration.ofSeconds(1);

  private static final Duration STATUS_IN_CHANGE = Duration.ofMillis(250);
  private static final int ENTRIES_FIRST = 50;

  private final DatabaseAccess access;
  private final HistoryService history;
  private final DatabaseName database;
  private Revision told;
  private int limit;
  private MonotonicTime statusDue;

  /** {@code last} is the newest entry that the client already has. */
  EventFeed(
      DatabaseAccess access,
      HistoryService history,
      DatabaseName database,
      Optional<Revision> last) {
    this.access = access;
    this.history = history;
    this.database = database;
    this.told = last.orElse(Revision.NONE);
    this.limit = last.isPresent() ? HistoryQueries.MAX_ENTRIES : ENTRIES_FIRST;
    this.statusDue = access.now();
  }

  /**
   * The first event, which gives the nodes' addresses.
   *
   * @param nodes the address at which each node answers HTTP
   */
  record ClusterSummary(String name, String version, Map<String, String> nodes) {}

  /** The event that replaces the status while this node's voter is down. */
  record DownView(String message) {}

  /**
   * Returns the stream, which must be run only once.
   *
   * @param isAllowed whether the client's credentials are still accepted; the stream ends if not
   */
  Source<ByteString, ?> events(HttpOptions options, BooleanSupplier isAllowed) {
    List<VoterState> voter = access.view(database).stream().toList();
    ClusterSummary cluster =
        new ClusterSummary(database.name(), options.version(), options.names().urls(voter));
    return Source.tick(Duration.ZERO, BEAT, this)
        .takeWhile(_ -> isAllowed.getAsBoolean())
        .mapAsync(1, EventFeed::next)
        .filter(ByteString::nonEmpty)
        .prepend(Source.single(event("cell", cluster)));
  }

  private CompletionStage<ByteString> next() {
    Optional<VoterState> voter = access.view(database);
    Optional<Entry> newest =
        voter
            .flatMap(now -> now.replica().accepted())
            .filter(entry -> entry.revision().isAbove(told));
    if (newest.isEmpty()) {
      return CompletableFuture.completedFuture(status(voter, false));
    }
    Revision revision = newest.get().revision();
    // If the client lacks only the newest entry, take it from memory, so that the client does not
    // wait behind others that read the journal.
    CompletionStage<List<EntrySummary>> news =
        newest.get().previous().equals(told) && !told.equals(Revision.NONE)
            ? CompletableFuture.completedFuture(List.of(EntrySummary.of(newest.get())))
            : history.query(database, queries -> queries.after(told, revision, limit));
    return news.thenApply(page -> {
      ByteString text = entries(page);
      return page.isEmpty() || told.equals(revision) ? text.concat(status(voter, true)) : text;
    });
  }

  /** Entries go out oldest first, so that a client that is cut off can resume. */
  private ByteString entries(List<EntrySummary> page) {
    limit = HistoryQueries.MAX_ENTRIES;
    ByteString text = ByteString.emptyByteString();
    for (EntrySummary entry : page) {
      told = entry.revision();
      text =
          text.concat(ByteString.fromString("id: %s\n".formatted(told)))
              .concat(event("entry", entry.view()));
    }
    return text;
  }

  private ByteString status(Optional<VoterState> voter, boolean atOnce) {
    MonotonicTime now = access.now();
    if (!atOnce && now.isBefore(statusDue)) {
      return ByteString.emptyByteString();
    }
    if (voter.isEmpty()) {
      statusDue = now.plus(STATUS_AT_REST);
      return event("down", new DownView(access.downReason(database)));
    }
    StatusView status = StatusViews.of(voter.get(), now);
    boolean rests = status.quorum() && status.phase().equals("primary");
    statusDue = now.plus(rests ? STATUS_AT_REST : STATUS_IN_CHANGE);
    return event("status", status);
  }

  /** The JSON has no line breaks, so each event is two lines followed by an empty one. */
  private static ByteString event(String name, Object view) {
    return ByteString.fromString("event: %s\ndata: ".formatted(name))
        .concat(Reply.bytes(view))
        .concat(ByteString.fromString("\n\n"));
  }
}
