package dev.regent.agent.cli.command.backup;

import dev.regent.agent.cli.SubCommand;
import dev.regent.agent.cli.command.CommandGroup;
import dev.regent.agent.cli.command.Confirmation;
import java.util.List;

/** {@code regent backup}. */
public final class BackupCommands {
  private BackupCommands() {}

  public static SubCommand group(Confirmation consent) {
    return new CommandGroup(
        "backup",
        "Set up, take, list and test backups",
        List.of(
            new BackupSetupCommand(consent),
            new BackupNowCommand(),
            new BackupListCommand(),
            new BackupTestCommand()));
  }
}
