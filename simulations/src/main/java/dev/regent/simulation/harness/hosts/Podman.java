package dev.regent.simulation.harness.hosts;

import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.os.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Gives a test a Podman with its own storage, so that this machine's images stay untouched. */
public final class Podman {
  static final String STORAGE =
      """
      [storage]
      driver = "overlay"
      graphroot = "%1$s/images"
      runroot = "%1$s/run"
      [storage.options.overlay]
      skip_mount_home = "true"
      """;

  /** These settings also work where there is no systemd and root cannot raise its limits. */
  static final String ENGINE =
      """
      [containers]
      default_ulimits = ["nofile=8192:8192", "nproc=8192:8192"]
      log_driver = "k8s-file"
      [engine]
      runtime = "runc"
      cgroup_manager = "cgroupfs"
      events_logger = "file"
      tmp_dir = "%1$s/tmp"
      """;

  static final String PROGRAM =
      """
      #!/bin/sh
      export CONTAINERS_STORAGE_CONF=%1$s/storage.conf CONTAINERS_CONF=%1$s/containers.conf
      exec /usr/bin/podman "$@"
      """;

  /**
   * The files that are left out of the image. About half of Debian's files are never used here,
   * such as PostgreSQL's JIT compiler.
   */
  private static final String UNUSED =
      "--exclude={./var/cache/apt,./var/lib/apt,./usr/share/locale,'./var/lib/postgresql/*',"
          + "'llvmjit*','libLLVM*','libz3*'}";

  private Podman() {}

  /**
   * Writes {@code bin/podman} and its settings into a directory.
   *
   * @param seenAs the directory's path on the machine that runs the program
   */
  public static void install(Path directory, String seenAs) throws IOException {
    String home = seenAs + "/podman";
    Path settings = Files.createDirectories(directory.resolve("podman"));
    Files.writeString(settings.resolve("storage.conf"), STORAGE.formatted(home));
    Files.writeString(settings.resolve("containers.conf"), ENGINE.formatted(home));
    Path program = Files.createDirectories(directory.resolve("bin")).resolve("podman");
    Files.writeString(program, PROGRAM.formatted(home));
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  /** Deletes the images and settings that are in a directory. No container may be left. */
  public static void uninstall(Path directory) throws IOException {
    ClusterFiles.deleteTree(directory.resolve("podman"));
  }

  /**
   * Returns the shell command that makes the image {@code debian}, which has PostgreSQL,
   * TimescaleDB and repmgr. If the property {@code regent.debian.root} is set, the image is made
   * from the Debian root file system in that directory instead.
   */
  public static String importDebian(Consumer<String> say) throws IOException {
    Optional<String> own = Optional.ofNullable(System.getProperty("regent.debian.root"));
    String root = own.isPresent() ? own.get() : HostImage.forContainers(say).toString();
    return "set -o pipefail; tar -c %s -C '%s' . | podman import -q - debian"
        .formatted(UNUSED, root);
  }

  /** Runs a shell command on this machine with the Podman that is installed in a directory. */
  public static String run(Path directory, String command) {
    String path = "PATH=%s/bin:%s".formatted(directory, System.getenv("PATH"));
    return Shell.run(
        command, List.of("env", path, "bash", "-c", command), "", Launcher.COMMAND_LIMIT);
  }
}
