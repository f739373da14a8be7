package dev.regent.simulation.migration;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.Podman;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Two data nodes that each have their own Podman, with PostgreSQL in the container {@code pg}. */
abstract class ContainerDeployment extends Deployment {
  static final String CONTAINER_SETTINGS =
      "container = pg, container-program = podman, os-user = %s\n";

  final void bootWithPodman(Path directory) throws IOException {
    require("podman", "podman");
    require("runc", "runc");
    // A daemon may call Podman until its machine is off, so the files are deleted after that.
    for (NodeId node : List.of(A, B)) {
      closeLater(() -> Podman.uninstall(directory.resolve(node.name())));
    }
    boot(directory, A, B);
    for (NodeId node : dataNodes) {
      Podman.install(hosts.disk(node), DISK);
      closeLater(() -> hosts.attempt(node, "podman rm --all --force --time 0"));
    }
  }

  /** Creates the container as docs/moving/containers.md does, from the image {@code database}. */
  final void createContainer(NodeId node, String options) {
    hosts.run(
        node,
        ("mkdir -p log /run/regent/orders/postgres && podman create --pull never --name pg"
                + " --pid host --network host -v %s:%1$s -v %s:%2$s %s"
                + " --entrypoint sleep database infinity")
            .formatted(DISK, "/run/regent/orders/postgres", options));
  }
}
