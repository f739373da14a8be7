package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.wal.Lineage;
import java.io.IOException;

/**
 * The text of a timeline's history file, from which the history files of its ancestors can be
 * derived.
 */
record HistoryFile(TimelineId timeline, String text) {

  static HistoryFile read(Layout layout, TimelineId timeline) throws IOException {
    return new HistoryFile(
        timeline,
        layout.files().read(layout.wal().resolve(TimelineHistory.fileName(timeline))).orElse(""));
  }

  Lineage lineage() {
    return TimelineHistory.parse(timeline, text).asLineage();
  }

  /**
   * Returns the history file of this timeline or an earlier one. PostgreSQL writes each file as a
   * copy of its parent's file, followed by an empty line and a line for the parent. An ancestor's
   * file is therefore the text before that ancestor's own line. An earlier timeline that is not an
   * ancestor has no such line, and gets an empty file, which marks its number as taken (S5).
   */
  String textOf(TimelineId earlier) {
    return earlier.equals(timeline)
        ? text
        : text.substring(0, Math.max(0, text.indexOf("\n" + earlier.number() + "\t")));
  }
}
