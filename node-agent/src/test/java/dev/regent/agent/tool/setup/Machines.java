package dev.regent.agent.tool.setup;

import dev.regent.agent.daemon.startup.InstalledServers;
import dev.regent.protocol.NodeId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Directories that stand in for machines. */
record Machines(Path directory) {
  MachineDefaults own(String name) {
    return new MachineDefaults(
        new NodeId(name),
        InstalledServers.LOCAL.newest(),
        Optional.of(directory.resolve(name + "-data")),
        Optional.empty(),
        true);
  }

  SetupFiles files(String name) {
    return new SetupFiles(
        directory.resolve(name).resolve("node.conf"),
        directory.resolve(name).resolve("state"),
        directory,
        List.of());
  }
}
