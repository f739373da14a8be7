package dev.regent.agent.engine.postgres.health;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.OtherDataNodes;
import dev.regent.agent.engine.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.engine.postgres.recovery.Starter;
import dev.regent.agent.engine.postgres.recovery.WalReceiverStop;
import dev.regent.agent.engine.postgres.sql.NodeSenders;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.PostgresView.Receiver;
import dev.regent.protocol.report.PostgresView.WalSender;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The single SQL statement of a probe, and the parser of its result. */
final class StatusQuery {
  /** The name reported for a WAL receiver's source that is not a known peer. */
  static final NodeId STRANGER = new NodeId("unknown");

  /**
   * Tests whether a process is waiting for WAL to reach the disk, either for the I/O or for the WAL
   * write lock. The names of wait events changed case in PostgreSQL 17. The cheap test for
   * unflushed WAL comes first, because WAL normally stays unflushed only for moments.
   */
  private static final String AWAITS_DISK =
      "CASE WHEN r.rec THEN false"
          + " WHEN pg_current_wal_insert_lsn() = pg_current_wal_flush_lsn() THEN false"
          + " ELSE EXISTS (SELECT FROM pg_stat_activity"
          + " WHERE lower(wait_event) IN ('walwrite', 'walsync')) END";

  private final OtherDataNodes peers;
  private List<Peer> known = List.of();
  private List<NodeId> receivers = List.of();
  private Sql whileReplaying;
  private Sql settled;

  StatusQuery(OtherDataNodes peers) {
    this.peers = peers;
    write(peers.now());
  }

  private void write(List<Peer> now) {
    known = now;
    receivers = peers.receivers();
    settled = sql(Sql.of("true"));
    whileReplaying =
        sql(Sql.of("(CASE WHEN r.rec THEN (" + Starter.EXHAUSTED + ") ELSE true END)"));
  }

  /**
   * The result of the query.
   *
   * @param flushed a primary's flush LSN, or a standby's received LSN, which is zero if it has
   *     received nothing
   * @param exhausted whether the server has replayed all its local WAL; always true on a primary
   * @param receiverPid the PID of {@code receiver}
   * @param awaitsDisk whether a process of a primary is waiting for WAL to be written or synced
   * @param connecting whether a WAL receiver exists that has not connected yet
   */
  record Look(
      boolean inRecovery,
      Lsn flushed,
      Lsn replayed,
      Optional<Receiver> receiver,
      List<WalSender> walSenders,
      boolean exhausted,
      OptionalLong receiverPid,
      boolean awaitsDisk,
      boolean connecting) {

    boolean isReceivingOn(TimelineId timeline) {
      return receiver.filter(r -> r.timeline().equals(timeline)).isPresent();
    }
  }

  Look ask(SqlSession session, boolean exhausted) throws JobFailed {
    if (!known.equals(peers.now()) || !receivers.equals(peers.receivers())) {
      write(peers.now());
    }
    List<String> row = session.preparedRow(exhausted ? settled : whileReplaying);
    return new Look(
        row.get(0).equals("t"),
        lsn(row.get(1)),
        lsn(row.get(2)),
        receiver(row.subList(3, 7)),
        walSenders(row.get(7)),
        row.get(8).equals("t"),
        row.get(9).isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(row.get(9))),
        row.get(10).equals("t"),
        row.get(11).equals("t"));
  }

  private Sql sql(Sql exhausted) {
    Sql senders =
        receivers.isEmpty()
            ? Sql.of("''")
            : Sql.of(
                "CASE WHEN r.rec THEN '' ELSE coalesce((SELECT string_agg("
                    + "application_name||' '||state||' '||flush_lsn||' '"
                    + "||coalesce(replay_lsn, '0/0'), ',')"
                    + " FROM pg_stat_replication"
                    + " WHERE application_name = ANY (?) AND ?),'') END",
                Sql.array(receivers),
                NodeSenders.IS_NODE);
    return Sql.of(
        "SELECT r.rec,"
            + " CASE WHEN r.rec THEN pg_last_wal_receive_lsn() ELSE pg_current_wal_flush_lsn() END,"
            + " CASE WHEN r.rec THEN pg_last_wal_replay_lsn() END,"
            + " w.status, w.received_tli, w.sender_host, w.sender_port, ?, ?, w.pid, "
            + AWAITS_DISK
            + ", CASE WHEN r.rec AND w.pid IS NULL THEN EXISTS ("
            + WalReceiverStop.RECEIVERS
            + ") ELSE false END"
            + " FROM (SELECT pg_is_in_recovery() AS rec) r"
            // Leave out a receiver that is still connecting. Only PostgreSQL 19 and later list it.
            + " LEFT JOIN pg_stat_wal_receiver w ON w.status <> 'connecting'",
        senders,
        exhausted);
  }

  private Optional<Receiver> receiver(List<String> fields) {
    if (fields.get(0).isEmpty()) {
      return Optional.empty();
    }
    String host = fields.get(2);
    String port = fields.get(3);
    NodeId source =
        known.stream()
            .filter(peer -> isAt(peer, host, port))
            .map(Peer::node)
            .findFirst()
            .orElse(STRANGER);
    int timeline = fields.get(1).isEmpty() ? 0 : Integer.parseInt(fields.get(1));
    return Optional.of(
        new Receiver(source, new TimelineId(timeline), fields.get(0).equals("streaming")));
  }

  private static boolean isAt(Peer peer, String host, String port) {
    return peer.endpoint().host().equals(host)
        && Integer.toString(peer.endpoint().port()).equals(port);
  }

  private static List<WalSender> walSenders(String text) {
    List<WalSender> senders = new ArrayList<>();
    for (String one : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      String[] fields = one.split(" ", -1);
      senders.add(new WalSender(new NodeId(fields[0]), fields[1], lsn(fields[2]), lsn(fields[3])));
    }
    return senders;
  }

  private static Lsn lsn(String text) {
    return text.isEmpty() ? Lsn.ZERO : Lsn.parse(text);
  }
}
