package dev.regent.agent.engine.opengauss;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.PostgresView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The state that a server reports about itself.
 *
 * @param role Primary, Standby, Normal, Pending and so on; only {@code inRecovery} tells whether
 *     the server is writable
 * @param detail why a standby is not streaming
 * @param replayed the replay position. In place of a timeline it has openGauss's term, a number
 *     that each promotion sets and every WAL record carries. Regent reports this as a standby's
 *     position, because the received position is reset at each connection attempt (XLogPageRead in
 *     openGauss's source).
 * @param exhausted whether the server has replayed all local WAL and receives no more
 * @param prohibited whether the server is forbidden to start a WAL receiver
 * @param channel the addresses at both ends of the WAL receiver's connection, or empty if there is
 *     no receiver
 * @param rules the path of the {@code pg_hba.conf} in use
 */
record GaussStatus(
    boolean inRecovery,
    String role,
    String detail,
    WalPosition replayed,
    boolean exhausted,
    boolean prohibited,
    String channel,
    String rules) {
  private static final Pattern SENDER =
      Pattern.compile("WalSender to Standby\\[([A-Za-z][\\w-]{0,39})]");

  static GaussStatus ask(Gsql sql) throws JobFailed, IOException {
    List<String> row =
        sql.row(
            "pg_is_in_recovery(), s.local_role, s.detail_information, r.term, r.lsn,"
                + " d.redo_finished, d.disconn_mode,"
                + " (SELECT channel FROM pg_stat_get_wal_receiver()),"
                + " current_setting('hba_file') FROM pg_stat_get_stream_replications() s,"
                + " pg_last_xlog_replay_location() r, read_disable_conn_file() d");
    return new GaussStatus(
        row.get(0).equals("t"),
        row.get(1),
        row.get(2),
        new WalPosition(new TimelineId(Integer.parseInt(row.get(3))), Lsn.parse(row.get(4))),
        row.get(5).equals("true") && row.get(7).isEmpty(),
        row.get(6).equals("prohibit_connection"),
        row.get(7),
        row.get(8));
  }

  /** Returns the status, or empty if the server does not answer. */
  static Optional<GaussStatus> askIfUp(Gsql sql) throws IOException {
    try {
      return Optional.of(ask(sql));
    } catch (JobFailed notYet) {
      return Optional.empty();
    }
  }

  /**
   * Returns whether the server is writable and its commits wait as {@code
   * synchronous_standby_names} demands. A writable server in the role Normal ignores that setting.
   */
  boolean isPrimary() {
    return !inRecovery && role.equals("Primary");
  }

  boolean streams() {
    return !channel.isEmpty();
  }

  /** Returns a primary's WAL position. Every acknowledged commit lies before it. */
  static Lsn written(Gsql sql) throws JobFailed, IOException {
    return Lsn.parse(sql.row("pg_current_xlog_location()").getFirst());
  }

  /**
   * Returns the WAL senders whose standbys have replied. Before the first reply, openGauss shows
   * the sent position as flushed, which would be mistaken for the standby's confirmation (R6). Such
   * a standby is recognized because it is shown as Async although {@code synchronous_standby_names}
   * names it (pg_stat_get_wal_senders in openGauss's source).
   */
  static List<PostgresView.WalSender> senders(Gsql sql, GaussLinks links)
      throws JobFailed, IOException {
    List<PostgresView.WalSender> senders = new ArrayList<>();
    for (List<String> row :
        sql.select(
            "application_name, lower(state), receiver_flush_location,"
                + " receiver_replay_location,"
                + " sync_state, current_setting('synchronous_standby_names')"
                + " FROM pg_stat_replication WHERE receiver_replay_location IS NOT NULL")) {
      Matcher name = SENDER.matcher(row.get(0));
      if (name.matches()
          && !(row.get(4).equals("Async") && row.get(5).contains('"' + name.group(1) + '"'))) {
        senders.add(
            new PostgresView.WalSender(
                links.named(name.group(1)),
                row.get(1),
                Lsn.parse(row.get(2)),
                Lsn.parse(row.get(3))));
      }
    }
    return senders;
  }
}
