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
 * What a cell's controller on one node is made of.
 *
 * @param self this node's name
 * @param journal opened already; whoever opened it closes it after the cell was stopped
 * @param state this node's state directory; each voter's second place is in its database's own
 * @param machine tells this machine from another (L6)
 * @param clock CLOCK_BOOTTIME, for everything that is decided
 * @param wall for people only
 * @param random not for secrets; draws incarnations
 * @param latest the cell as the file says now, which counts for who is let in; must not block
 * @param tls of a secured cell
 * @param keepers gives the link to the keeper of each database
 */
public record ClusterSetup(
    ClusterSettings cell,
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
