CREATE SCHEMA gauss;

-- This is a table, so that it is replicated to the standbys.
CREATE TABLE gauss.term AS SELECT 1 AS term;

CREATE FUNCTION gauss.current_setting(text) RETURNS text LANGUAGE sql AS $$
  SELECT coalesce(pg_catalog.current_setting('gauss.' || $1, true), '') $$;

CREATE FUNCTION gauss.verdict() RETURNS text LANGUAGE sql AS $$
  SELECT CASE
    WHEN log ~ 'identifier differs' THEN 'System id not matched'
    WHEN log ~ 'forked off current|not in this server''s history|is ahead of|is behind recovery|already been removed'
      THEN 'WAL segment removed' END
  FROM pg_read_file('log') log WHERE pg_is_in_recovery() $$;

CREATE FUNCTION gauss.pg_stat_get_wal_receiver() RETURNS TABLE (receiver_pid int, channel text) LANGUAGE sql AS $$
  SELECT pid, 'localhost:0<--' || sender_host || ':' || sender_port + gauss.current_setting('offset')::int
  FROM pg_stat_wal_receiver WHERE status = 'streaming' AND gauss.verdict() IS NULL $$;

CREATE FUNCTION gauss.pg_stat_get_stream_replications(OUT local_role text, OUT db_state text, OUT detail_information text)
LANGUAGE sql AS $$
  SELECT gauss.current_setting('role'), CASE WHEN well THEN 'Normal' ELSE 'Need repair' END,
    CASE WHEN well THEN 'Normal' ELSE coalesce(gauss.verdict(), 'Disconnected') END
  FROM (SELECT gauss.current_setting('role') <> 'Standby' OR EXISTS (SELECT FROM gauss.pg_stat_get_wal_receiver()) AS well) s $$;

CREATE VIEW gauss.pg_stat_replication AS
  SELECT pid, 'WalSender to Standby[' || application_name || ']' AS application_name, initcap(state) AS state,
    sent_lsn::text AS sender_sent_location, coalesce(flush_lsn, sent_lsn)::text AS receiver_flush_location,
    coalesce(replay_lsn, sent_lsn)::text AS receiver_replay_location, initcap(sync_state) AS sync_state
  FROM pg_catalog.pg_stat_replication;

CREATE FUNCTION gauss.pg_last_xlog_replay_location(OUT term text, OUT lsn text) LANGUAGE sql AS $$
  SELECT term::text, coalesce(pg_last_wal_replay_lsn(), '0/0')::text FROM gauss.term $$;

CREATE FUNCTION gauss.pg_current_xlog_location() RETURNS text LANGUAGE sql AS $$ SELECT pg_current_wal_lsn()::text $$;

CREATE FUNCTION gauss.read_disable_conn_file(OUT disconn_mode text, OUT redo_finished text) LANGUAGE sql AS $$
  SELECT mode, (mode = 'prohibit_connection' OR EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'RecoveryRetrieveRetryInterval'))::text
  FROM rtrim(pg_read_file('connections'), chr(10)) mode $$;

CREATE FUNCTION gauss.disable_conn(mode text, host text, port int) RETURNS void LANGUAGE plpgsql AS $$ BEGIN
  IF mode = 'prohibit_connection' AND (gauss.read_disable_conn_file()).redo_finished = 'false' THEN
    RAISE 'could not add lock when DN is not redo all xlog, redo done flag is false';
  END IF;
  EXECUTE format('COPY (SELECT %L) TO %L', mode, pg_catalog.current_setting('data_directory') || '/connections');
END $$;

-- As with enable_thread_pool, where an idle session has no thread to signal.
CREATE VIEW gauss.pg_stat_activity AS SELECT *, pid AS sessionid FROM pg_catalog.pg_stat_activity;

CREATE FUNCTION gauss.pg_terminate_backend(pid int) RETURNS boolean LANGUAGE sql AS $$ SELECT false $$;

CREATE FUNCTION gauss.pg_terminate_session(pid int, sessionid int) RETURNS boolean LANGUAGE sql AS $$
  SELECT pg_catalog.pg_terminate_backend(sessionid) $$;
