package dev.regent.controller.serialization;

import dev.regent.controller.ledger.Replica;
import dev.regent.protocol.Format;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.ServiceEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.message.Bundle;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.message.Desired;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.upgrade.Upgrade;

/**
 * Finds the lowest format version ({@link Format}) that supports every feature that a value uses. A
 * release that knows only lower versions must refuse the value (M17).
 */
final class RequiredFormat {
  private RequiredFormat() {}

  static int format(Object value) {
    if (value instanceof Bundle bundle) {
      return bundle.envelopes().stream()
          .mapToInt(RequiredFormat::format)
          .max()
          .orElse(Format.FIRST);
    }
    if (value instanceof Envelope envelope) {
      return of(envelope.message());
    }
    if (value instanceof JournalEvent.EntryAccepted accepted) {
      return of(accepted.entry());
    }
    return value instanceof Replica replica
        ? replica.accepted().map(RequiredFormat::of).orElse(Format.FIRST)
        : Format.FIRST;
  }

  private static int of(Message message) {
    return switch (message) {
      case Message.Accept accept -> of(accept.entry());
      case Message.Form form -> of(form.genesis());
      case Message.Promise promise ->
          promise.accepted().map(RequiredFormat::of).orElse(Format.FIRST);
      case Message.CommandRequest request when request.command() instanceof Command.RecordFence ->
          Format.SCHEDULE;
      case Message.CommandRequest request -> request.command().format();
      case Instruction instruction -> of(instruction);
      case Message.CommandReply reply when reply.result() instanceof CommandResult.Possible ->
          Format.SETTINGS;
      case Message.TrySettings trial when trial.settings().isLarge() -> Format.LARGE_SETTINGS;
      case Message.EntryWanted _ -> Format.LARGE_SETTINGS;
      case Message.TrySettings _, Message.SettingsTried _ -> Format.SETTINGS;
      case Message _ -> Format.FIRST;
    };
  }

  private static int of(Instruction instruction) {
    if (instruction.task().filter(task -> task.kind() == NodeTask.Kind.COPY_IN_PLACE).isPresent()) {
      return Format.COPY_IN_PLACE;
    }
    if (instruction.witness().isPresent()) {
      return Format.WITNESS_WAL;
    }
    if (instruction.upgrade().isPresent() || instruction.profile().isPresent()) {
      return Math.max(
          instruction.upgrade().map(Upgrade::format).orElse(Format.FIRST),
          instruction.profile().map(order -> order.name().format()).orElse(Format.FIRST));
    }
    if (instruction.task().filter(NodeTask::isOfRestore).isPresent()) {
      return Format.BACKUPS;
    }
    if (instruction.serverSettings().filter(ServerSettings::isLarge).isPresent()) {
      return Format.LARGE_SETTINGS;
    }
    if (instruction.task().isPresent()
        || instruction.serverSettings().isPresent()
        || instruction.desired() instanceof Desired.Rest) {
      return Format.SETTINGS;
    }
    boolean isOfMembers =
        instruction.members().isPresent() || instruction.desired() instanceof Desired.Retire;
    return isOfMembers ? Format.MEMBERS : Format.FIRST;
  }

  private static int of(Entry entry) {
    if (entry.event() instanceof LedgerEvent.ZoneChanged) {
      return Math.max(Format.ZONES, entry.state().format());
    }
    if (entry.event() instanceof LedgerEvent.OfDrain) {
      return Math.max(Format.DRAINS, entry.state().format());
    }
    if (entry.event() instanceof ServiceEvent event) {
      return Math.max(event.format(), entry.state().format());
    }
    return entry.event() instanceof LedgerEvent.ClusterRecovered
        ? Math.max(Format.BACKUPS, entry.state().format())
        : entry.state().format();
  }
}
