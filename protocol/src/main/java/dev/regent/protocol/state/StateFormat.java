package dev.regent.protocol.state;

import dev.regent.protocol.Format;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.command.OrderCommand;
import dev.regent.protocol.pooler.PoolerPlan;
import java.util.List;

/**
 * Finds the lowest version of the ledger's {@link Format} that supports every feature that a state
 * uses (M17).
 */
record StateFormat(DatabaseState state) {
  int format() {
    if (!state.zones().isEmpty()
        || state.scheduled().stream().anyMatch(one -> one.command().format() == Format.ZONES)) {
      return Format.ZONES;
    }
    if (!state.drained().isEmpty()) {
      return Format.DRAINS;
    }
    if (ordersCopyInPlace()) {
      return Format.COPY_IN_PLACE;
    }
    if (state.signatures().isPresent()
        || state.scheduled().stream().anyMatch(one -> one.command() instanceof OrderCommand)) {
      return Format.SIGNED_ORDERS;
    }
    if (state.pooler().flatMap(PoolerPlan::address).isPresent()) {
      return Format.POOLER_ADDRESS;
    }
    if (state.witnessWal().isPresent()) {
      return Format.WITNESS_WAL;
    }
    if (state.notifications().isPresent()) {
      return Format.NOTIFICATIONS;
    }
    return Math.max(
        formatWithoutProfile(),
        state.profile().map(order -> order.name().format()).orElse(Format.FIRST));
  }

  private boolean ordersCopyInPlace() {
    return state.members().stream()
            .flatMap(List::stream)
            .flatMap(member -> member.task().stream())
            .anyMatch(task -> task.kind() == NodeTask.Kind.COPY_IN_PLACE)
        || state.scheduled().stream()
            .anyMatch(one ->
                one.command() instanceof Command.RunTask task
                    && task.kind() == NodeTask.Kind.COPY_IN_PLACE);
  }

  private int formatWithoutProfile() {
    if (state.upgrade().isPresent()) {
      return state.upgrade().get().format();
    }
    if (state.pooler().isPresent()) {
      return Format.POOLER;
    }

    if (state.backups().isPresent()) {
      return Format.BACKUPS;
    }
    if (state.serverSettings().filter(ServerSettings::isLarge).isPresent()) {
      return Format.LARGE_SETTINGS;
    }
    if (state.schedule().isPresent()
        || state.site().isPresent()
        || state.serverSettings().flatMap(ServerSettings::signature).isPresent()) {
      return Format.SCHEDULE;
    }
    return formatOfMembers();
  }

  private int formatOfMembers() {
    boolean isCascade =
        state.members().stream()
            .flatMap(List::stream)
            .flatMap(member -> member.tags().stream())
            .anyMatch(tags -> tags.follows().isPresent() || tags.delay().isPresent());
    if (isCascade) {
      return Format.CASCADES;
    }
    boolean isTagged =
        state.members().stream()
            .flatMap(List::stream)
            .anyMatch(member -> member.tags().isPresent() || member.task().isPresent());
    if (isTagged || state.serverSettings().isPresent()) {
      return Format.SETTINGS;
    }
    if (state.members().isPresent()) {
      return Format.MEMBERS;
    }
    return state.order().isPresent() ? Format.MODE_ORDERS : Format.FIRST;
  }
}
