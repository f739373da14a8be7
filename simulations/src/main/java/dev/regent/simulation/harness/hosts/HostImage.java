package dev.regent.simulation.harness.hosts;

import dev.regent.agent.service.pooler.PgBouncerFixes;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/**
 * The root file system of the test hosts on which Regent is installed from a package: a minimal
 * Debian with PostgreSQL. It is built once for each Debian release and then cached.
 *
 * @param root the image's root directory
 * @param programs PostgreSQL's binaries, with their path inside the image
 * @param file the package of Regent
 */
record HostImage(Path root, PostgresBinaries programs, Path file) {
  static final String NEWEST = "13";
  private static final String BEFORE = "12";
  private static final Path KEPT = Path.of("/var/cache/regent/debian");
  private static final String TOOL = "debootstrap";
  private static final String WITH_SYSTEMD =
      "systemd-sysv,dbus,libpam-systemd,sudo,iproute2,procps,postgresql,pgbackrest,libnss3";
  private static final Duration LIMIT = Duration.ofMinutes(20);

  /** Returns the Debian releases for which an image can be built. */
  static List<String> releases() {
    return List.of(BEFORE, NEWEST);
  }

  /**
   * Returns the image for a lab, or empty if its nodes run the work tree. Building a missing image
   * takes minutes and needs a Debian mirror.
   *
   * @throws CannotStart if a prerequisite is missing
   */
  static Optional<HostImage> of(LabSetup site) throws IOException {
    if (site.installation().isEmpty()) {
      return Optional.empty();
    }
    Installation wanted = site.installation().get();
    Path root = provide(wanted.debian(), "postgresql", site.say());
    return Optional.of(new HostImage(root, programs(root), wanted.file()));
  }

  /** Returns the files of a Debian machine with systemd, PostgreSQL and pgBackRest. */
  static Path withSystemd(String release, Consumer<String> say) throws IOException {
    return provide(release, WITH_SYSTEMD, say);
  }

  /**
   * Returns the files of {@link #withSystemd} for the newest release, with PgBouncer and psycopg
   * added.
   */
  static Path withPgBouncer(Consumer<String> say) throws IOException {
    return provide(NEWEST, WITH_SYSTEMD + ",pgbouncer,python3-psycopg", say);
  }

  /** Returns the files of a Debian 13 container that has PostgreSQL, TimescaleDB and repmgr. */
  static Path forContainers(Consumer<String> say) throws IOException {
    return provide(NEWEST, "postgresql-17,postgresql-17-timescaledb,postgresql-17-repmgr", say);
  }

  /** Returns the files of Debian 13 with PostgreSQL, Patroni, etcd, proxies and other tools. */
  static Path withPatroni(Consumer<String> say) throws IOException {
    String packages =
        "iproute2,procps,curl,postgresql,patroni,python3-etcd,etcd-server,"
            + "vip-manager2,check-patroni,prometheus,haproxy,keepalived,pgbouncer";
    return provide(NEWEST, packages, say);
  }

  /**
   * Returns the files of a Debian 13 machine that also has Ansible, SSH, rpm, dnf and firewalld.
   */
  static Path withAdministrationTools(Consumer<String> say) throws IOException {
    String packages =
        "systemd-sysv,dbus,libpam-systemd,iproute2,procps,postgresql,ansible-core,python3-apt,"
            + "python3-cffi-backend,openssh-server,rpm,dnf,firewalld";
    return provide(NEWEST, packages, say);
  }

  /**
   * Returns an image. If it is missing, this method builds it, or waits for the process that is
   * building it. The image's name depends on its packages, so that a changed list takes effect.
   */
  private static Path provide(String release, String packages, Consumer<String> say)
      throws IOException {
    Path root = KEPT.resolve("%s-%08x".formatted(release, packages.hashCode()));
    if (Files.exists(root)) {
      return root;
    }
    if (!Shell.has(TOOL)) {
      throw new CannotStart("%s is missing; install it: apt-get install %s".formatted(TOOL, TOOL));
    }
    Path lock = Files.createDirectories(KEPT).resolve(root.getFileName() + ".lock");
    try (FileChannel channel =
            FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        var _ = channel.lock()) {
      if (!Files.exists(root)) {
        build(root, release.equals(BEFORE) ? "bookworm" : "trixie", packages, say);
      }
    }
    return root;
  }

  /**
   * Builds the image under a temporary name and then renames it, so that an image with the final
   * name is always complete.
   */
  private static void build(Path root, String suite, String packages, Consumer<String> say)
      throws IOException {
    say.accept("making a Debian %s in %s, once".formatted(suite, root));
    Path draft = root.resolveSibling(root.getFileName() + ".new");
    ClusterFiles.deleteTree(draft);
    Files.createDirectories(draft);
    Shell.run(
        "%s of %s".formatted(TOOL, suite),
        List.of(TOOL, "--variant=minbase", "--include=" + packages, suite, draft.toString()),
        "",
        LIMIT);
    Files.move(draft, root);
  }

  /**
   * Makes a machine behave as if Debian's PgBouncer had the security fixes that Regent asks for.
   */
  static void declarePgBouncerFixed(Path disk) throws IOException {
    Path changelog =
        Files.createDirectories(disk.resolve("usr/share/doc/pgbouncer"))
            .resolve("changelog.Debian.gz");
    try (OutputStream text = new GZIPOutputStream(Files.newOutputStream(changelog))) {
      text.write(String.join("\n", PgBouncerFixes.all()).getBytes(StandardCharsets.UTF_8));
    }
  }

  private static PostgresBinaries programs(Path root) throws IOException {
    try (Stream<Path> versions = Files.list(root.resolve("usr/lib/postgresql"))) {
      Path version = versions.findFirst().orElseThrow();
      return new PostgresBinaries(
          Path.of("/").resolve(root.relativize(version)).resolve("bin"), "postgres");
    }
  }
}
