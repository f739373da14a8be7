package dev.regent.agent.engine.postgres.slots;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.protocol.Lsn;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The users' slots on the primary, as this node last saw them. The notes are kept in a file beside
 * the data directory. They tell a new primary which slots to recreate, and a standby which slots it
 * may drop.
 *
 * @param invalidated the names of the slots that PostgreSQL has invalidated, or that this node
 *     could not recreate when it was just promoted (see {@link SlotTakeover})
 * @param inDoubt the slots that a failover has just recreated, whose consumers may have received
 *     changes that the new primary lacks
 */
public record SlotNotes(
    Seen as, List<UserSlot> slots, List<String> invalidated, List<String> inDoubt) {
  /** The node's role when it wrote the notes. */
  public enum Seen {
    PRIMARY,
    STANDBY,
    /**
     * A standby that is not ready to take over logical slots, because the primary may not have kept
     * the catalog rows that decoding from its {@link LogicalAnchor} needs.
     */
    UNREADY
  }

  private static final Logger LOG = LoggerFactory.getLogger(SlotNotes.class);

  /**
   * If this is the second line of the file, the fields in it are URL-encoded. Earlier releases skip
   * this line.
   */
  private static final String ESCAPED = "format 2";

  // Each of these begins a line that names one slot. Earlier releases skip such lines.
  private static final String FAILOVER = "+failover ";
  private static final String INVALIDATED = "+invalidated ";
  private static final String IN_DOUBT = "+in-doubt ";

  private static final Pattern SLOT =
      Pattern.compile(
          "([a-z0-9_]{1,63})\\t([^\\t]*)\\t(\\p{XDigit}{1,8}/\\p{XDigit}{1,8})\\t(.*)",
          Pattern.DOTALL);

  private static final Pattern ESCAPED_FIELD = Pattern.compile("(?:[^%]|%\\p{XDigit}{2})*+");
  private static final Pattern PLAIN_PLUGIN = Pattern.compile("[A-Za-z0-9_-]*");

  public SlotNotes(Seen as, List<UserSlot> slots) {
    this(as, slots, List.of(), List.of());
  }

  /** Returns notes on the slots that a primary has now. */
  static SlotNotes of(Seen as, SqlSession primary) throws JobFailed {
    List<UserSlot> valid = UserSlot.of(primary);
    return new SlotNotes(as, valid, List.copyOf(UserSlot.invalidated(primary).keySet()), List.of());
  }

  boolean hasLogical() {
    return slots.stream().anyMatch(UserSlot::isLogical);
  }

  static SlotNotes read(Layout layout) throws IOException {
    return parse(layout.files().read(layout.slotNotes()).orElse(""));
  }

  /**
   * Writes the notes. A standby's notes on logical slots are synced to disk, because it has no
   * other record of those slots after a power loss.
   */
  void write(ServerContext server) throws IOException {
    if (as == Seen.STANDBY || (as == Seen.UNREADY && hasLogical())) {
      server.files().writeIfDifferent(server.layout().slotNotes(), text());
    } else {
      server.files().replaceIfDifferent(server.layout().slotNotes(), text());
    }
  }

  public String text() {
    String marks =
        marks(FAILOVER, slots.stream().filter(UserSlot::failover).map(UserSlot::name).toList())
            + marks(INVALIDATED, invalidated)
            + marks(IN_DOUBT, inDoubt);
    return slots.stream()
        .map(it ->
            "%s\t%s\t%s\t%s\n"
                .formatted(
                    it.name(),
                    URLEncoder.encode(it.plugin(), UTF_8),
                    it.position(),
                    URLEncoder.encode(it.database(), UTF_8)))
        .collect(Collectors.joining("", as + "\n" + ESCAPED + "\n", marks));
  }

  private static String marks(String mark, List<String> names) {
    return names.stream().map(name -> mark + name + "\n").collect(Collectors.joining());
  }

  private static List<String> marked(String mark, List<String> lines) {
    return lines.stream()
        .filter(line -> line.startsWith(mark))
        .map(line -> line.substring(mark.length()))
        .toList();
  }

  public static SlotNotes parse(String text) {
    List<String> lines = text.lines().toList();
    Optional<Seen> as =
        Stream.of(Seen.values()).filter(seen -> text.startsWith(seen + "\n")).findFirst();
    if (as.isEmpty()) {
      return new SlotNotes(Seen.PRIMARY, List.of());
    }
    boolean escaped = lines.size() > 1 && lines.get(1).equals(ESCAPED);
    List<String> marks = lines.stream().filter(line -> escaped && line.startsWith("+")).toList();
    List<String> failover = marked(FAILOVER, marks);
    List<UserSlot> slots = new ArrayList<>();
    for (String line : lines.subList(escaped ? 2 : 1, lines.size())) {
      if (marks.contains(line)) {
        continue;
      }
      (escaped ? escapedSlot(line, failover) : unescapedSlot(line))
          .ifPresentOrElse(
              slots::add,
              () -> LOG.warn("Ignored an invalid note on a slot: {}", Quote.forMessage(line)));
    }
    return new SlotNotes(as.get(), slots, marked(INVALIDATED, marks), marked(IN_DOUBT, marks));
  }

  private static Optional<UserSlot> escapedSlot(String line, List<String> failover) {
    return fields(line)
        .filter(_ -> ESCAPED_FIELD.matcher(line).matches())
        .map(it ->
            new UserSlot(
                it.name(),
                URLDecoder.decode(it.plugin(), UTF_8),
                it.position(),
                URLDecoder.decode(it.database(), UTF_8),
                failover.contains(it.name())));
  }

  /**
   * Parses a line in the format of earlier releases, which escaped nothing, so a database name may
   * have injected lines of its own. Only plain plugin names are accepted, so that such a line
   * cannot name a library outside PostgreSQL's directory.
   */
  private static Optional<UserSlot> unescapedSlot(String line) {
    return fields(line).filter(slot -> PLAIN_PLUGIN.matcher(slot.plugin()).matches());
  }

  private static Optional<UserSlot> fields(String line) {
    return Optional.of(SLOT.matcher(line))
        .filter(Matcher::matches)
        .map(it -> new UserSlot(it.group(1), it.group(2), Lsn.parse(it.group(3)), it.group(4)));
  }
}
