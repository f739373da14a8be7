package dev.regent.simulation.harness.cluster;

import dev.regent.agent.keeper.PermitFile;
import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.harness.os.CannotStart;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes a cluster's files: each node's own configuration, the configuration that all nodes share,
 * and the passwords.
 */
public final class ClusterFiles {
  /** Marks a demo's directory. A directory with other content and no marker is never deleted. */
  private static final String MARKER = ".regent-demo";

  /** PostgreSQL's user must be able to traverse the directories, whatever the umask is. */
  private static final String OPEN = "rwxr-xr-x";

  private static final String OWN = "rwx------";

  /**
   * The name of the shared configuration file. Its settings are in the section {@code regent.cell}
   * instead of {@code regent.cluster}, because the upgrade test runs older releases with this file.
   */
  static final String CLUSTER = "cluster.conf";

  private static final int PASSWORD_BYTES = 18;
  private static final List<String> ROLES =
      List.of("regent", "regent_repl", "regent_rewind", "regent_pgbouncer");

  private final ClusterPlan plan;

  public ClusterFiles(ClusterPlan plan) {
    this.plan = plan;
  }

  public void clear() throws IOException {
    clear(plan.place());
  }

  /**
   * Deletes all files of a cluster.
   *
   * @throws CannotStart if the directory contains something other than a demo
   */
  public static void clear(ClusterDirectory place) throws IOException {
    if (Files.notExists(place.root())) {
      return;
    }
    requireNothingElse(place);
    for (String node : place.nodes()) {
      PermitFile.deleteFromSharedMemory(place.files(node).run().resolve(ClusterPlan.DATABASE));
    }
    deleteTree(place.root());
    for (String node : place.nodes()) {
      deleteTree(place.files(node).run());
    }
  }

  /** Refuses a directory that contains something other than a demo. */
  static void requireNothingElse(ClusterDirectory place) throws IOException {
    if (Files.exists(place.root()) && !isDemo(place.root())) {
      throw new CannotStart(
          place.root() + " is not empty and does not contain a demo; choose another --dir");
    }
  }

  /** Creates a cluster's directory and marks it, so that {@code clear} may delete it. */
  public static void claim(ClusterDirectory place) throws IOException {
    makeDirectory(place.root(), OPEN);
    Files.writeString(place.root().resolve(MARKER), "regent demo\n");
  }

  /**
   * Returns whether the directory has the marker, is empty, or contains only the file {@code urls}.
   */
  private static boolean isDemo(Path root) throws IOException {
    if (Files.exists(root.resolve(MARKER))) {
      return true;
    }
    try (var entries = Files.list(root)) {
      // Every unsecured demo lists its nodes' URLs in the default directory, even if its other
      // files are elsewhere.
      return entries.allMatch(entry -> entry.getFileName().toString().equals("urls"));
    }
  }

  /** Writes all files, and keeps existing passwords and data. */
  public void write() throws IOException {
    claim(plan.place());
    makeDirectory(plan.secrets(), OWN);
    for (String role : ROLES) {
      secret(role);
    }
    String password = secret(ClusterPlan.CLIENT);
    write(plan.pgpass(), "*:*:*:%s:%s%n".formatted(ClusterPlan.CLIENT, password));
    Files.setPosixFilePermissions(plan.pgpass(), PosixFilePermissions.fromString("rw-------"));
    for (NodePlan node : plan.nodes()) {
      for (Path directory :
          List.of(
              node.files().directory(),
              node.files().run(),
              node.files().log(),
              node.files().state())) {
        makeDirectory(directory, OPEN);
      }
      Files.writeString(node.files().configuration(), node(node));
    }
    writeCluster();
  }

  private void writeCluster() throws IOException {
    if (plan.secured()) {
      new NodeKeys(plan).make();
    }
    Files.writeString(plan.root().resolve(CLUSTER), cluster(plan.founders()));
    for (NodePlan spare : plan.nodes()) {
      if (plan.spares().contains(spare.id())) {
        List<NodePlan> known = Stream.concat(plan.founders().stream(), Stream.of(spare)).toList();
        Files.writeString(
            plan.root().resolve(clusterFile(spare)),
            cluster(plan.secured() ? plan.nodes() : known));
      }
    }
  }

  /**
   * Adds the spares to the file of a cluster that has formed. A node follows only listed servers.
   */
  void listSpares() {
    try {
      Files.writeString(plan.root().resolve(CLUSTER), cluster(plan.nodes()));
    } catch (IOException failed) {
      throw new CannotStart("cannot list the spare nodes: " + failed.getMessage(), failed);
    }
  }

  private static void makeDirectory(Path directory, String permissions) throws IOException {
    Files.createDirectories(directory);
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(permissions));
  }

  /** Writes the URLs of all nodes to the file in which other commands look for them. */
  public static void writeUrls(Path file, ClusterPlan plan) throws IOException {
    Files.createDirectories(Optional.ofNullable(file.getParent()).orElse(Path.of(".")));
    Files.write(file, plan.urls().stream().map(Object::toString).toList());
  }

  String password(String role) {
    try {
      return Files.readString(passwordFile(role)).strip();
    } catch (IOException unreadable) {
      throw new CannotStart("cannot read a password: " + unreadable.getMessage(), unreadable);
    }
  }

  private Path passwordFile(String role) {
    return plan.secrets().resolve(role + ".password");
  }

  private String secret(String role) throws IOException {
    Path file = passwordFile(role);
    if (Files.notExists(file)) {
      byte[] random = new byte[PASSWORD_BYTES];
      new SecureRandom().nextBytes(random);
      write(file, HexFormat.of().formatHex(random) + "\n");
    }
    return password(role);
  }

  /** Writes a file that only its owner can read, from the moment of its creation. */
  private static void write(Path file, String text) throws IOException {
    Files.deleteIfExists(file);
    Files.createFile(
        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.write(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Returns the name of the shared configuration file that the node includes. A spare node, which
   * can be added to the cluster later, has its own version, which lists that node in addition to
   * the initial members.
   */
  private String clusterFile(NodePlan node) {
    return plan.spares().contains(node.id()) ? node.id() + "-" + CLUSTER : CLUSTER;
  }

  /**
   * Returns the text of the shared configuration file for these nodes. A spare data node is not
   * listed as a voter, but a witness always is.
   */
  private String cluster(List<NodePlan> nodes) throws IOException {
    String voters =
        nodes.stream()
            .filter(node -> node.witness() || !plan.spares().contains(node.id()))
            .map(node -> node.id().name())
            .collect(Collectors.joining(", "));
    List<String> copies = nodes.stream().filter(node -> !node.witness()).map(this::copy).toList();
    return """
    # Written by regent demo: what all nodes share.
    regent.profile = %s
    regent.cell {
      name = demo
      nodes = [
    %s  ]
    %s  databases = [
        {
          name = %s
          voters = [ %s ]
          data-nodes = [ %s ]
          mode = %s
          confirmations = %d
    %s    }
      ]
    }
    """
        .formatted(
            plan.terms().profile().word(),
            (plan.secured() ? plan.nodes() : nodes)
                .stream().map(ClusterFiles::address).collect(Collectors.joining()),
            plan.secured() ? new NodeKeys(plan).text() : "",
            ClusterPlan.DATABASE,
            voters,
            String.join(", ", copies),
            plan.terms().mode().name().toLowerCase(Locale.ROOT),
            plan.terms().confirmations(),
            witnessWal() + plan.vip().map(ClusterFiles::vip).orElse(""));
  }

  /** Writes the keys only where they matter, because older releases do not know them. */
  private String witnessWal() {
    if (plan.terms().mode() != ProtectionMode.PROTECTION) {
      return "";
    }
    return plan.nodes().stream()
        .filter(node -> node.witness() && plan.terms().witnessWal())
        .findFirst()
        .map(node -> "      witness-wal-port = %d%n".formatted(node.ports().postgres()))
        .orElse("      witness-wal = no\n");
  }

  private static String address(NodePlan node) {
    return "  { name = %s, role = %s, host = %s, cluster-port = %d, http-port = %d }%n"
        .formatted(
            node.id(),
            node.witness() ? "witness" : "data",
            node.address(),
            node.ports().cluster(),
            node.ports().http());
  }

  private String copy(NodePlan node) {
    List<Integer> all = plan.terms().priorities();
    int place = plan.dataNodes().indexOf(node);
    return "{ node = %s, port = %d%s }"
        .formatted(
            node.id(),
            node.ports().postgres(),
            place < all.size() ? ", priority = " + all.get(place) : "");
  }

  private static String vip(ClusterPlan.Vip vip) {
    return "      vip { address = %s, device = %s%s }%n"
        .formatted(
            quoted(vip.addresses()),
            vip.device(),
            vip.readers().isEmpty() ? "" : ", readers = " + quoted(vip.readers()));
  }

  /**
   * Formats strings for the configuration file. A single value is written without a list, so that
   * earlier releases can read it.
   */
  private static String quoted(List<String> texts) {
    String all = "\"" + String.join("\", \"", texts) + "\"";
    return texts.size() == 1 ? all : "[" + all + "]";
  }

  private String node(NodePlan node) {
    return """
    # Written by regent demo: node %s.
    include required("%s")
    regent {
      self = %s
      node {
        state-directory = %s
        run-directory = %s
        log-directory = %s
        secrets.directory = %s
    %s  }
    }
    """
        .formatted(
            node.id(),
            clusterFile(node),
            node.id(),
            quoted(node.files().state()),
            quoted(node.files().run()),
            quoted(node.files().log()),
            quoted(plan.secrets()),
            node.witness() ? "" : postgres(node));
  }

  private String postgres(NodePlan node) {
    String settings =
        plan.settings().entrySet().stream()
            .map(setting -> "        %s = %s%n".formatted(setting.getKey(), setting.getValue()))
            .collect(Collectors.joining());
    String listen = plan.vip().isPresent() ? "*" : "127.0.0.1," + node.address();
    return """
        postgres = [
          {
            database = %s
            data-directory = %s
            bin-directory = %s
            os-user = %s
            listen-addresses = "%s"
    %s        settings {
    %s        }
          }
        ]
    """
        .formatted(
            ClusterPlan.DATABASE,
            quoted(node.files().data()),
            quoted(plan.programs().directory()),
            plan.programs().osUser(),
            listen,
            pgbouncers(),
            settings);
  }

  private String pgbouncers() {
    return plan.pgbouncers().isEmpty()
        ? ""
        : "        pgbouncer = [\"%s\"]%n".formatted(String.join("\", \"", plan.pgbouncers()));
  }

  private static String quoted(Path path) {
    return "\"" + path.toString().replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
  }

  /** Deletes a file, or a directory with its contents. Does nothing if it does not exist. */
  public static void deleteTree(Path root) throws IOException {
    if (Files.notExists(root)) {
      return;
    }
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.delete(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path directory, IOException failure)
              throws IOException {
            Files.delete(directory);
            return FileVisitResult.CONTINUE;
          }
        });
  }
}
