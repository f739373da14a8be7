package dev.regent.agent.tool.setup;

import com.typesafe.config.ConfigUtil;
import dev.regent.config.settings.NodeRole;
import dev.regent.config.settings.check.IpAddresses;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Zone;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster during its setup, with the machines that are known so far. The machine that began the
 * setup comes first.
 *
 * @param vip an address that follows the primary, with its prefix length
 */
record ClusterDraft(DatabaseName database, Optional<String> vip, List<ClusterMachine> machines) {

  /** Returns why a machine cannot join, as a message for its operator. */
  Optional<String> objection(ClusterMachine another) {
    return clash(another).or(() -> wrongZone(another));
  }

  /**
   * Returns why the other machine's zone does not fit: either all machines of a new cluster have a
   * zone or none has, and a zone's name must not look like another spelling of a known one. The
   * first rule is skipped for a cluster that is already running, which checks the zones itself when
   * it adds the node. The draft of such a cluster is recognized by the PostgreSQL version 0.
   */
  private Optional<String> wrongZone(ClusterMachine another) {
    ClusterMachine first = machines.getFirst();
    if (first.postgres() != 0 && first.zone().isPresent() != another.zone().isPresent()) {
      return Optional.of(
          first.zone().isPresent()
              ? "%s has a zone, so this machine needs one too; add --zone".formatted(first.name())
              : "%s has no zone; omit --zone here, or start again there with --zone"
                  .formatted(first.name()));
    }
    List<Zone> known = machines.stream().flatMap(machine -> machine.zone().stream()).toList();
    return another.zone().flatMap(zone -> zone.objection(known));
  }

  private Optional<String> clash(ClusterMachine another) {
    ClusterMachine first = machines.getFirst();
    boolean sameName =
        machines.stream()
            .anyMatch(machine -> machine.name().slotPart().equals(another.name().slotPart()));
    if (sameName) {
      return Optional.of(
          "a node named %s already exists; choose another name with --name"
              .formatted(another.name()));
    }
    if (machines.stream().anyMatch(machine -> machine.host().equals(another.host()))) {
      return Optional.of(
          "%s is the address of another node; each one needs a machine of its own"
              .formatted(another.host()));
    }
    if (IpAddresses.differInVersion(first.host(), another.host())) {
      return Optional.of(
          "%s and %s of %s belong to different IP versions; choose another address with --host"
              .formatted(another.host(), first.host(), first.name()));
    }
    if (another.role() == NodeRole.WITNESS) {
      return Optional.empty();
    }
    // In the draft of a cluster that is already running, the version is given as 0. The invited
    // machine then checks the version itself, together with the cluster's other requirements.
    if (first.postgres() != 0 && another.postgres() != first.postgres()) {
      return Optional.of(
          ("this machine has PostgreSQL %d, but the version is %d on"
                  + " %s; install the same major version")
              .formatted(another.postgres(), first.postgres(), first.name()));
    }
    return vip.isPresent() && !another.device().equals(first.device())
        ? Optional.of(
            "the network device is %s here, and %s on %s; a VIP needs the same name on both"
                .formatted(another.device(), first.device(), first.name()))
        : Optional.empty();
  }

  ClusterDraft with(ClusterMachine another) {
    return new ClusterDraft(
        database, vip, Stream.concat(machines.stream(), Stream.of(another)).toList());
  }

  /** Returns the text of the configuration file that all nodes share. */
  String text() {
    return """
    # Written by "regent setup". Keep this file the same on every node.
    # Files seed a new cluster, and commands change a running one: see docs/configuration.md.
    regent.cluster {
      name = %s

      # With three voters, any one machine can fail.
      nodes = [
    %s
      ]

      # The nodes authenticate each other by these keys. "regent key" prints a machine's key.
      security.keys {
    %s
      }

      # Replication, pg_rewind and pg_basebackup use TLS with the cluster's own authority.
      security.postgres-tls = verify-full

      databases = [
        {
    %s    }
      ]
    }
    """
        .formatted(
            database.name().toLowerCase(Locale.ROOT).replace('_', '-'),
            lines(machines, ClusterDraft::node),
            lines(machines, machine -> "    %s = %s".formatted(name(machine), key(machine))),
            databaseText());
  }

  private String databaseText() {
    return """
          name = %s
          voters = [%s]

          # At the very first start the one of the highest priority becomes the primary.
          data-nodes = [
    %s
          ]
    %s\
    """
        .formatted(
            quote(database.name()),
            machines.stream().map(ClusterDraft::name).collect(Collectors.joining(", ")),
            lines(dataNodes(), this::dataNode),
            vip.map(this::vip).orElse(""));
  }

  private static String lines(
      List<ClusterMachine> machines, Function<ClusterMachine, String> line) {
    return machines.stream().map(line).collect(Collectors.joining("\n"));
  }

  private List<ClusterMachine> dataNodes() {
    return machines.stream().filter(machine -> machine.role() == NodeRole.DATA).toList();
  }

  private static String node(ClusterMachine machine) {
    return "    { name = %s, role = %s, host = %s%s }"
        .formatted(
            name(machine),
            machine.role().name().toLowerCase(Locale.ROOT),
            quote(machine.host()),
            machine.zone().map(zone -> ", zone = " + quote(zone.name())).orElse(""));
  }

  private String dataNode(ClusterMachine machine) {
    return machine.equals(machines.getFirst())
        ? "        { node = %s, priority = 200 }".formatted(name(machine))
        : "        { node = %s }".formatted(name(machine));
  }

  private String vip(String address) {
    return """

          # Clients connect here: this address is always on the primary.
          vip { address = %s, device = %s }
    """
        .formatted(quote(address), quote(machines.getFirst().device()));
  }

  private static String key(ClusterMachine machine) {
    return quote(machine.key().hex());
  }

  private static String name(ClusterMachine machine) {
    return quote(machine.name().name());
  }

  private static String quote(String text) {
    return ConfigUtil.quoteString(text);
  }
}
