package dev.regent.simulation.harness.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/**
 * Installs Debian packages for their binaries. Their services are not started, unless the machine
 * has a policy-rc.d of its own that allows it. The packages may still enable their services for the
 * next boot. A successful installation disables only those in {@link #SERVICES} again, and only if
 * they were not enabled before.
 *
 * <p>A setting that stays on the machine keeps the PostgreSQL packages from creating their default
 * database cluster. Later installations therefore create none either, even if they are made by
 * hand.
 */
public final class Apt {
  private static final Path PROGRAM = Path.of("/usr/bin/apt-get");
  private static final Path NO_CLUSTER = Path.of("/etc/postgresql-common/createcluster.d");

  /** A package consults this script before it starts a service. */
  private static final Path POLICY = Path.of("/usr/sbin/policy-rc.d");

  /** The services that the compared systems' packages would start at the next boot. */
  private static final List<String> SERVICES =
      List.of("etcd.service", "patroni.service", "haproxy.service", "keepalived.service");

  private static final Path ENABLED = Path.of("/etc/systemd/system/multi-user.target.wants");

  private Apt() {}

  /** Returns whether this machine has apt-get. */
  public static boolean isHere() {
    return Files.isExecutable(PROGRAM);
  }

  /**
   * Installs packages, without the packages that they recommend.
   *
   * @throws IOException if the installation fails
   */
  public static void install(List<String> packages) throws IOException {
    Files.createDirectories(NO_CLUSTER);
    Files.writeString(NO_CLUSTER.resolve("regent.conf"), "create_main_cluster = false\n");
    boolean isMine = forbidServices();
    List<Path> enabled = SERVICES.stream().map(ENABLED::resolve).toList();
    List<Path> before = enabled.stream().filter(Files::exists).toList();
    try {
      run(List.of("update", "-q"));
      run(
          Stream.concat(
                  Stream.of("install", "-q", "-y", "--no-install-recommends"), packages.stream())
              .toList());
    } finally {
      if (isMine) {
        Files.deleteIfExists(POLICY);
      }
      for (Path service : enabled) {
        if (!before.contains(service)) {
          Files.deleteIfExists(service);
        }
      }
    }
  }

  /**
   * Creates a policy-rc.d that forbids starting services, unless the machine already has one.
   * Returns whether it created the script.
   */
  private static boolean forbidServices() throws IOException {
    if (Files.exists(POLICY)) {
      return false;
    }
    Files.writeString(POLICY, "#!/bin/sh\nexit 101\n");
    Files.setPosixFilePermissions(POLICY, PosixFilePermissions.fromString("rwxr-xr-x"));
    return true;
  }

  private static void run(List<String> arguments) throws IOException {
    List<String> command = Stream.concat(Stream.of("apt-get"), arguments.stream()).toList();
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    builder.environment().put("DEBIAN_FRONTEND", "noninteractive");
    try {
      int code = builder.start().waitFor();
      if (code != 0) {
        throw new IOException("%s ended with %d".formatted(String.join(" ", command), code));
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", stop);
    }
  }
}
