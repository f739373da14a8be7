/**
 * The values, events and messages that all modules share. The code uses these terms:
 *
 * <ul>
 *   <li>A <b>node</b> is a machine that runs the daemon. A <b>data node</b> runs PostgreSQL, and a
 *       <b>witness</b> does not.
 *   <li>A <b>cluster</b> is the nodes that vote together. Some stored names still say "cell".
 *   <li>A <b>database</b> is one primary and its standbys under one name.
 *   <li>The <b>ledger</b> is the replicated record of every node's role. Each <b>voter</b> has a
 *       replica of it.
 *   <li>The <b>leader</b> is the replica that won its <b>term</b>. The word never means the
 *       PostgreSQL primary, and the manual says "coordinator".
 *   <li>A <b>revision</b> is the ordered pair (term, index) that identifies a ledger entry.
 *   <li>A <b>token</b> is a fencing token: the revision of the grant that made a node the primary.
 *   <li>A <b>lease</b> is the right to be writable under a token, held at a majority of the voters.
 *       A voter's <b>slot</b> records its part of the lease.
 *   <li>A <b>session</b> is one lifetime of a guard and of the server that it protects.
 *   <li>A node is <b>suspected</b> when it has been silent for the suspect time. It may still be
 *       alive.
 *   <li>To <b>fence</b> a server is to make it unable to write. To <b>cut</b> a standby is to
 *       disconnect its WAL receiver.
 *   <li>A <b>look</b> is one probe of a server, and a <b>beat</b> is a heartbeat.
 *   <li>A <b>failover</b> is an unplanned change of primary, and a <b>switchover</b> is a planned
 *       one.
 * </ul>
 *
 * <p>All types here are immutable values. None of them uses a clock, a disk, a socket or Akka.
 */
@NullMarked
package dev.regent.protocol;

import org.jspecify.annotations.NullMarked;
