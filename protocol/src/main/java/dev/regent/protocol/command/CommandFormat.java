package dev.regent.protocol.command;

import dev.regent.protocol.Format;

/** Finds the lowest {@link Format} in which a command and its event can be read (M17). */
final class CommandFormat {
  private CommandFormat() {}

  static int of(Command command) {
    return switch (command) {
      case Command.SetNode set when set.follows().isPresent() || set.delay().isPresent() ->
          Format.CASCADES;
      case Command.OfSettings change when change.isLarge() -> Format.LARGE_SETTINGS;
      case Command.Signed signed when signed.change().isLarge() || signed.after().isLarge() ->
          Format.LARGE_SETTINGS;
      case Command.SetZone _ -> Format.ZONES;
      case Command.AddNode add when add.zone().isPresent() -> Format.ZONES;
      case Command.Switchover switchover when switchover.zone().isPresent() -> Format.ZONES;
      case DrainCommand _ -> Format.DRAINS;
      case Command.RunTask task -> task.kind().format();
      case Command.SetNode _, Command.OfSettings _ -> Format.SETTINGS;
      case Command.Schedule later -> Math.max(Format.SCHEDULE, later.command().format());
      case Command.Cancel _, Command.Signed _, Command.RecordSite _ -> Format.SCHEDULE;
      case Command.StartRestore order when order.tablespaces().isPresent() -> Format.VOLUMES;
      case Command.OfRestore _ -> Format.BACKUPS;
      case Command.Once once -> once.command().format();
      case Command.Try tried -> Math.max(Format.SETTINGS, tried.command().format());
      case Command.AddNode _, Command.RemoveNode _, Command.SetVote _ -> Format.MEMBERS;
      case Command.SetProfile order -> order.profile().format();
      case ServiceCommand order -> order.format();
      case MajorUpgradeCommand.OfOnlineUpgrade _ -> Format.ONLINE_UPGRADES;
      case OrderCommand _ -> Format.SIGNED_ORDERS;
      case MajorUpgradeCommand _ -> Format.UPGRADES;
      case Command.SetMode _ -> Format.MODE_ORDERS;
      case Command.Switchover _, Command.Failover _, Command.Pause _, Command.Resume _ ->
          Format.FIRST;
      case Command.ConfirmFenced _, Command.ConfirmVoterGone _, Command.RecordFence _ ->
          Format.FIRST;
    };
  }
}
