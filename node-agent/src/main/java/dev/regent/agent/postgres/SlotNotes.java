package dev.regent.agent.postgres;

import dev.regent.protocol.Lsn;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The users' slots of the primary as this node saw them last, beside the data directory: what a new
 * primary makes up for, and what a standby may drop.
 */
record SlotNotes(Seen as, List<UserSlot> slots) {
  /** What the node was when it noted them. */
  enum Seen {
    PRIMARY,
    STANDBY,
    /** A standby whose anchor may lack catalog rows. */
    UNREADY
  }

  private static final int FIELDS = 4;

  static SlotNotes read(Layout layout) throws IOException {
    List<String> lines = layout.files().read(layout.slotNotes()).orElse("").lines().toList();
    if (lines.isEmpty()) {
      return new SlotNotes(Seen.PRIMARY, List.of());
    }
    return new SlotNotes(
        Seen.valueOf(lines.getFirst()),
        lines.stream()
            .skip(1)
            .map(line -> line.split("\t", FIELDS))
            .filter(fields -> fields.length == FIELDS)
            .map(it -> new UserSlot(it[0], it[1], Lsn.parse(it[2]), it[3]))
            .toList());
  }

  void write(ServerContext server) throws IOException {
    String text =
        slots.stream()
            .map(it ->
                "%s\t%s\t%s\t%s\n".formatted(it.name(), it.plugin(), it.position(), it.database()))
            .collect(Collectors.joining());
    server.files().replaceIfDifferent(server.layout().slotNotes(), as + "\n" + text);
  }
}
