package dev.regent.controller.actor;

import dev.regent.config.settings.ClusterSettings;
import dev.regent.controller.journal.Journal;
import dev.regent.controller.keeper.KeeperLink;
import dev.regent.controller.tls.MemberTls;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Everything that one node's {@link ClusterSystem} needs to start.
 *
 * @param self this node's name
 * @param journal an open journal, which the caller closes after the cluster system has stopped
 * @param state this node's state directory. In the subdirectory of its database, each voter keeps
 *     its high-water mark, a record of how far its journal has come. A journal that is behind the
 *     mark has been rolled back (L6).
 * @param machine identifies this machine, so that the other voters can tell whether a node with a
 *     new journal is still the same machine (L6)
 * @param clock CLOCK_BOOTTIME, which all timeouts and leases use
 * @param wall the wall clock, for display and for scheduled commands
 * @param random generates the IDs of new journals (incarnations), and is not used for secrets
 * @param latest supplies the current settings, which decide which nodes are admitted; must not
 *     block
 * @param tls present in a secured cluster
 * @param keepers gives the link to the keeper of each database
 */
public record ClusterSetup(
    ClusterSettings cluster,
    String settingsHash,
    NodeId self,
    Journal journal,
    Path state,
    String machine,
    Supplier<MonotonicTime> clock,
    InstantSource wall,
    RandomGenerator random,
    Supplier<ClusterSettings> latest,
    Optional<MemberTls> tls,
    Function<DatabaseName, KeeperLink> keepers) {}
