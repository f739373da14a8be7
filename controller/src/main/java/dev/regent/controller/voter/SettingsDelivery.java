package dev.regent.controller.voter;

import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.role.view.SettingsTransfers;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Abridgement;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.report.NodeReport;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides when a leader sends large PostgreSQL settings in full, and when it only refers to them
 * (M18).
 *
 * <p>The settings are sent to a receiver that lacks them, and are sent again only after that
 * receiver has answered. They therefore do not slow a failover, do not delay lease renewals, and do
 * not pile up in the queue of a frozen node.
 */
final class SettingsDelivery {
  private SettingsDelivery() {}

  /**
   * Returns the Accept message with which {@code entry} is first proposed. It omits large settings
   * that the voters already have from the preceding entry, {@code before}.
   */
  static Message.Accept proposal(Turn turn, Entry before, Entry entry) {
    if (changesLargeSettings(entry)) {
      turn.setup().audience().forEach(node -> sentToVoter(turn, node));
    }
    return new Message.Accept(Abridgement.abridge(entry, before.settings()));
  }

  /** Repeats the Accept of the newest entry to a voter that has not confirmed it (L6). */
  static void repeat(Turn turn, Leadership.Leading leading, NodeId node) {
    Entry entry = leading.latest();
    if (changesLargeSettings(entry)) {
      sendWhole(turn, leading, node);
    } else {
      turn.send(node, new Message.Accept(Abridgement.abridge(entry, entry.settings())));
    }
  }

  /** Sends the whole newest entry to a voter that lacks the settings to which that entry refers. */
  static void wanted(Turn turn, NodeId from, Message.EntryWanted wanted) {
    if (turn.leadership() instanceof Leadership.Leading leading
        && leading.latest().revision().equals(wanted.revision())) {
      sendWhole(turn, leading, from);
    }
  }

  private static boolean changesLargeSettings(Entry entry) {
    return entry.event() instanceof LedgerEvent.OfSettings && entry.settings().isLarge();
  }

  /**
   * Sends the whole entry. After one transfer, the next is sent only when the voter has answered a
   * heartbeat that was sent later, because the earlier transfer has by then arrived or been lost.
   */
  private static void sendWhole(Turn turn, Leadership.Leading leading, NodeId node) {
    MonotonicTime last = transfers(turn).voters().get(node);
    if (last == null
        || leading.contact(node).filter(known -> last.isBefore(known.beatSentAt())).isPresent()) {
      sentToVoter(turn, node);
      turn.send(node, new Message.Accept(leading.latest()));
    }
  }

  private static void sentToVoter(Turn turn, NodeId node) {
    turn.become(turn.leaderMemory().with(transfers(turn).toVoter(node, turn.now())));
  }

  /** Sends an Instruction, with its large settings only if the agent seems to lack them. */
  static void instruct(Turn turn, NodeReport report, Instruction instruction) {
    NodeId node = report.session().node();
    Optional<ServerSettings> lacking =
        instruction.serverSettings().filter(one -> !has(report, one) && one.isLarge());
    if (lacking.isPresent() && hasHadTime(turn, node)) {
      turn.become(turn.leaderMemory().with(transfers(turn).toAgent(node, turn.now())));
      turn.send(node, instruction);
    } else {
      turn.send(node, instruction.abridged());
    }
  }

  /**
   * Returns whether the agent has these settings. It is not enough that the agent has obeyed an
   * Instruction whose revision includes them, because the agent remembers that revision across a
   * restart of the daemon, but may lose the settings. The report must also name a leader, which it
   * does only once the present daemon has received an Instruction together with its settings.
   */
  private static boolean has(NodeReport report, ServerSettings settings) {
    return report.leader().isPresent() && !settings.since().isAbove(report.obeyed());
  }

  /**
   * Returns whether the settings may be sent to the agent: either they have not been sent yet, or
   * its newest report came so long after the last transfer that the transfer must have been lost.
   */
  private static boolean hasHadTime(Turn turn, NodeId node) {
    MonotonicTime last = transfers(turn).agents().get(node);
    Duration patience = turn.setup().election().electionTimeout();
    return last == null
        || turn.observations()
            .report(node)
            .map(Observations.Heard::at)
            .filter(heard -> heard.isAtLeast(last.plus(patience)))
            .isPresent();
  }

  private static SettingsTransfers transfers(Turn turn) {
    return turn.leaderMemory().transfers();
  }
}
