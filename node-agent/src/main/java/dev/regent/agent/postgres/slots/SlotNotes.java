package dev.regent.agent.postgres.slots;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.agent.postgres.layout.Layout;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.sql.Quote;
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
 * The users' slots of the primary as this node saw them last, beside the data directory: what a new
 * primary makes up for, and what a standby may drop.
 */
public record SlotNotes(Seen as, List<UserSlot> slots) {
  /** What the node was when it noted them. */
  public enum Seen {
    PRIMARY,
    STANDBY,
    /** A standby whose anchor may lack catalog rows. */
    UNREADY
  }

  private static final Logger LOG = LoggerFactory.getLogger(SlotNotes.class);

  /** The second line of notes whose fields are URL-encoded. Earlier releases skip it. */
  private static final String ESCAPED = "format 2";

  private static final Pattern SLOT =
      Pattern.compile(
          "([a-z0-9_]{1,63})\\t([^\\t]*)\\t(\\p{XDigit}{1,8}/\\p{XDigit}{1,8})\\t(.*)",
          Pattern.DOTALL);

  private static final Pattern ESCAPED_FIELD = Pattern.compile("(?:[^%]|%\\p{XDigit}{2})*+");
  private static final Pattern PLAIN_PLUGIN = Pattern.compile("[A-Za-z0-9_-]*");

  static SlotNotes read(Layout layout) throws IOException {
    return parse(layout.files().read(layout.slotNotes()).orElse(""));
  }

  void write(ServerContext server) throws IOException {
    server.files().replaceIfDifferent(server.layout().slotNotes(), text());
  }

  public String text() {
    return slots.stream()
        .map(it ->
            "%s\t%s\t%s\t%s\n"
                .formatted(
                    it.name(),
                    URLEncoder.encode(it.plugin(), UTF_8),
                    it.position(),
                    URLEncoder.encode(it.database(), UTF_8)))
        .collect(Collectors.joining("", as + "\n" + ESCAPED + "\n", ""));
  }

  public static SlotNotes parse(String text) {
    List<String> lines = text.lines().toList();
    Optional<Seen> as =
        Stream.of(Seen.values()).filter(seen -> text.startsWith(seen + "\n")).findFirst();
    if (as.isEmpty()) {
      return new SlotNotes(Seen.PRIMARY, List.of());
    }
    boolean escaped = lines.size() > 1 && lines.get(1).equals(ESCAPED);
    List<UserSlot> slots = new ArrayList<>();
    for (String line : lines.subList(escaped ? 2 : 1, lines.size())) {
      (escaped ? escapedSlot(line) : unescapedSlot(line))
          .ifPresentOrElse(
              slots::add,
              () -> LOG.warn("Ignored an invalid note on a slot: {}", Quote.forMessage(line)));
    }
    return new SlotNotes(as.get(), slots);
  }

  private static Optional<UserSlot> escapedSlot(String line) {
    return fields(line)
        .filter(_ -> ESCAPED_FIELD.matcher(line).matches())
        .map(it ->
            new UserSlot(
                it.name(),
                URLDecoder.decode(it.plugin(), UTF_8),
                it.position(),
                URLDecoder.decode(it.database(), UTF_8)));
  }

  /**
   * Earlier releases escaped nothing, so a database name may have added lines of its own. Such a
   * line must not name a library outside PostgreSQL's directory as its plugin.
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
