package dev.regent.agent.engine.postgres.slots;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.server.ConfigFiles;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Sets this node's warnings about users' slots. Each map parameter maps a slot's name to the
 * reason.
 */
record SlotWarnings(ServerContext server) {
  /** Returns PostgreSQL's message without its details and the statement. */
  static String reason(Exception failed) {
    String first = SqlSession.briefly(failed);
    return Quote.forMessage(first.replaceFirst("^(ERROR|FATAL): ", ""));
  }

  void atRisk(Map<String, String> slots) {
    set(
        WarningCode.SLOTS_AT_RISK,
        "These replication slots would not survive a switchover or failover to "
            + server.settings().node(),
        slots,
        "Correct that first; see docs/operations/replication-slots.md.");
  }

  void invalidated(Map<String, String> slots) {
    set(
        WarningCode.SLOTS_INVALIDATED,
        "PostgreSQL has invalidated these replication slots",
        slots,
        "Drop them on this node, create them again and resynchronize their consumers.");
  }

  void notHandedOver(Map<String, String> slots) {
    set(
        WarningCode.SLOTS_DROPPED,
        "These replication slots did not follow to the new primary",
        slots,
        "Create them there and resynchronize their consumers.");
  }

  /**
   * Records slots that a promotion has lost. The warning stays when a consumer creates its slot
   * again, because that consumer has still missed changes. It ends when the operator deletes the
   * file that lists the slots, or when {@link #forgetLost} removes them from that file.
   */
  void recordLost(Map<String, String> slots) throws IOException {
    if (!slots.isEmpty()) {
      Map<String, String> all = lost();
      all.putAll(slots);
      writeLost(all);
    }
  }

  void forgetLost(List<String> names) throws IOException {
    Map<String, String> all = lost();
    if (all.keySet().removeAll(names)) {
      writeLost(all);
    }
  }

  private void writeLost(Map<String, String> slots) throws IOException {
    StringBuilder text = new StringBuilder();
    slots.forEach((name, why) -> text.append(name + " = " + Quote.setting(why) + "\n"));
    if (slots.isEmpty()) {
      server.files().delete(lostFile());
    } else {
      server.files().write(lostFile(), text.toString());
    }
    showLost();
  }

  void showLost() throws IOException {
    set(
        WarningCode.SLOTS_MISSING,
        "These replication slots were lost in a role change",
        lost(),
        "Their consumers may have missed changes, even if the slots exist again. Resynchronize the"
            + " consumers, and then delete %s on this node.".formatted(lostFile()));
  }

  Map<String, String> lost() throws IOException {
    return ConfigFiles.written(server.files(), lostFile());
  }

  Path lostFile() {
    return Layout.beside(server.layout().data(), "slots_lost");
  }

  /**
   * Sets or clears a warning. Slots with the same reason are listed together, so that many names
   * fit into a report.
   */
  private void set(WarningCode code, String finding, Map<String, String> slots, String advice) {
    Map<String, String> byReason = new LinkedHashMap<>();
    slots.forEach((name, why) -> byReason.merge(why, name, (names, next) -> names + ", " + next));
    String named =
        byReason.entrySet().stream()
            .map(group -> "%s (%s)".formatted(group.getValue(), group.getKey()))
            .collect(Collectors.joining("; "));
    server
        .warnings()
        .set(
            code,
            Optional.of(finding + ": " + named + ". " + advice).filter(_ -> !slots.isEmpty()));
  }
}
