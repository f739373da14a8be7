package dev.regent.simulation.scheme;

import dev.regent.simulation.scheme.cluster.SchemeCluster;
import dev.regent.simulation.scheme.cluster.SchemeTimes;
import dev.regent.simulation.world.WorldSettings;

/**
 * The settings that every {@link Scheme}, or model of another deployment, has. Here a daemon is
 * that deployment's high-availability software, such as keepalived or Patroni.
 *
 * @param daemonCrashes whether the step {@code kill daemon} crashes the daemon instead of stopping
 *     it cleanly
 * @param isolationIsSeen whether an isolated node sees its link go down
 * @param bootsDaemon whether the daemon starts at boot
 * @param bootsServer whether the database server starts at boot
 */
record Common(
    SchemeCluster cluster,
    boolean daemonCrashes,
    boolean isolationIsSeen,
    boolean bootsDaemon,
    boolean bootsServer) {

  /**
   * The defaults that differ between deployments.
   *
   * @param daemonEnds {@code crash} or {@code stop}
   * @param isolatedNic {@code down} or {@code up}
   * @param bootsServer whether the server starts at boot
   */
  record Usual(String daemonEnds, String isolatedNic, boolean bootsServer) {}

  static Common of(WorldSettings settings, ModelSettings knobs, Usual usual) {
    SchemeTimes small = SchemeTimes.usual();
    SchemeTimes times =
        new SchemeTimes(
            knobs.time("machine.boot", "20s"),
            small.start(),
            knobs.time("server.recovery", "2s"),
            knobs.time("server.promotion", "1s"),
            knobs.time("server.rewind", "3s"),
            knobs.time("server.backup", "10s"));
    boolean synchronous = knobs.word("replication", "async", "sync").equals("sync");
    SchemeCluster cluster = SchemeCluster.atRest(settings, times, synchronous);
    if (knobs.word("network.gratuitous-arp", "accepted", "refused").equals("refused")) {
      cluster.clients().refuseArp();
    }
    return new Common(
        cluster,
        knobs
            .word("daemon.ends-by", usual.daemonEnds, other(usual.daemonEnds, "crash", "stop"))
            .equals("crash"),
        knobs
            .word("isolated-nic", usual.isolatedNic, other(usual.isolatedNic, "up", "down"))
            .equals("down"),
        knobs.flag("boot.daemon", true),
        knobs.flag("boot.server", usual.bootsServer));
  }

  /** Makes the servers start at boot, if the deployment is configured to do so. */
  void bootServers() {
    if (bootsServer) {
      cluster.dataHosts().forEach(host -> host.onBoot(host.database()::start));
    }
  }

  private static String other(String word, String one, String another) {
    return word.equals(one) ? another : one;
  }
}
