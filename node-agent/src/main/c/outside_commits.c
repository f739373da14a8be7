/*
 * Keeps WAL that no synchronous standby has from taking effect outside the server, and lets only
 * the nodes confirm it (rules S7 and S9 of docs/internals/safety.md).
 *
 * PostgreSQL makes only a committing client wait. Logical consumers, the publisher of a
 * subscription and a client that draws a number from a sequence would all act on WAL that a
 * failover can still discard.
 */
#include "postgres.h"

/* See refusals.c. */
#undef ENABLE_GSS
#undef USE_OPENSSL

#include <unistd.h>

#include "access/xact.h"
#include "access/xlog_internal.h"
#include "catalog/objectaccess.h"
#include "executor/executor.h"
#include "libpq/auth.h"
#include "libpq/libpq.h"
#include "miscadmin.h"
#include "replication/logicalworker.h"
#include "replication/slot.h"
#include "replication/syncrep.h"
#include "replication/walreceiver.h"
#include "replication/walsender.h"
#include "replication/walsender_private.h"
#include "utils/guc.h"
#if PG_VERSION_NUM >= 160000
#include "utils/guc_hooks.h"
#endif

/* "regent release" deletes this file of the data directory, and leaves the server running. */
#define OWNER_FILE ".regent_owner"

/* The OIDs of built-in functions never change, unlike the names of their macros. */
#define NEXTVAL 1574
#define DROP_SLOT 3780
#define FIRST_SLOT_CHANGES 3782
#define LAST_SLOT_CHANGES 3785
#define CREATE_LOGICAL_SLOT 3786
#define FIRST_LOGICAL_COPY 4222
#define LAST_LOGICAL_COPY 4224

/* The offset of the flushed position in a standby status update. */
#define FEEDBACK_FLUSH 9

extern bool regent_enabled;
void regent_exit_if_orphaned(void);
void regent_init_outside_commits(void);
void regent_record_slots(void);

static bool waiting, canceled;
static emit_log_hook_type next_message;

/* PostgreSQL's warning about an interrupted wait speaks of a commit, and there is none. */
static void on_message(ErrorData *message) {
  if (waiting && message->elevel == WARNING) {
    message->output_to_server = message->output_to_client = false;
    canceled = true;
  } else if (next_message != NULL) {
    next_message(message);
  }
}

/* Waits in the queue of commits, whatever synchronous_commit is. An interrupt raises its error. */
static void await_standbys(XLogRecPtr end) {
  do {
    CHECK_FOR_INTERRUPTS();
    int own = synchronous_commit;
    HOLD_INTERRUPTS();
    assign_synchronous_commit(synchronous_commit = SYNCHRONOUS_COMMIT_REMOTE_FLUSH, NULL);
    waiting = true;
    canceled = false;
    SyncRepWaitForLSN(end, false);
    regent_exit_if_orphaned();
    waiting = false;
    assign_synchronous_commit(synchronous_commit = own, NULL);
    RESUME_INTERRUPTS();
    /* PostgreSQL has forgotten the cancel. */
    if (canceled) QueryCancelPending = InterruptPending = true;
  } while (InterruptPending && InterruptHoldoffCount == 0);
}

static XLogRecPtr flushed(void) {
#if PG_VERSION_NUM >= 150000
  return GetFlushRecPtr(NULL);
#else
  return GetFlushRecPtr();
#endif
}

/* Flushes every record that has been inserted, and returns the end of the last one. */
static XLogRecPtr flush_all(void) {
  XLogRecPtr end = GetXLogInsertRecPtr();
  /* After a record that fills its page, this position lies past the next page's header. */
  bool is_first = XLogSegmentOffset(end, wal_segment_size) < XLOG_BLCKSZ;
  if (end % XLOG_BLCKSZ == (is_first ? SizeOfXLogLongPHD : SizeOfXLogShortPHD))
    end -= end % XLOG_BLCKSZ;
  XLogFlush(end);
  return end;
}

/* Regent's superuser makes only slots of its own, and those that the standbys already know. */
static void publish_slots(void) {
  if (!regent_enabled || MyProcPort == NULL || RecoveryInProgress() || !XLogLogicalInfoActive() ||
      MyDatabaseId == InvalidOid || strcmp(MyProcPort->user_name, "regent") == 0)
    return;
  regent_record_slots();
  await_standbys(flushed());
}

/* --- WAL senders --- */

static ClientAuthentication_hook_type next_authentication;
static const PQcommMethods *own_methods;
static PQcommMethods sender_methods;

/* Waits until the standbys have the record that is being decoded, which begins at sentPtr. */
static void hold_decoded(bool is_data) {
  static XLogRecPtr safe, decoding;
  if (!regent_enabled || MyReplicationSlot == NULL || !SlotIsLogical(MyReplicationSlot)) return;
  XLogRecPtr start = MyWalSnd->sentPtr;
  /* A flushed position is the end of a record, unless it is the end of a page. */
  if (start != 0 && (start == decoding || (start < safe && safe % XLOG_BLCKSZ != 0))) return;
  if (RecoveryInProgress()) return;
  XLogRecPtr end = flushed();
  await_standbys(end);
  safe = end;
  /* A keepalive can come before that record has been written. */
  if (is_data) decoding = start;
}

static bool is_node(void) {
  if (strcmp(MyProcPort->user_name, "regent_repl") != 0 || MyReplicationSlot == NULL) return false;
  char *slot = psprintf("regent_%s", application_name);
  for (char *letter = slot; *letter != '\0'; letter++)
    *letter = *letter == '-' ? '_' : pg_ascii_tolower(*letter);
  return strcmp(slot, NameStr(MyReplicationSlot->data.name)) == 0;
}

static int on_reply(char type, const char *body, size_t length) {
  /* Streaming begins, and PostgreSQL is about to look for this client among the standbys. */
  if (type == 'W' && regent_enabled && !is_node() && access(OWNER_FILE, F_OK) == 0)
    SetConfigOption("synchronous_standby_names", "", PGC_SIGHUP, PGC_S_OVERRIDE);
  /* This row announces a new slot, whose snapshot shows the commits before it. */
  bool creates = type == 'D' && MyReplicationSlot != NULL && SlotIsLogical(MyReplicationSlot);
  if (creates || (type == 'C' && strcmp(body, "DROP_REPLICATION_SLOT") == 0)) publish_slots();
  return own_methods->putmessage(type, body, length);
}

static void on_stream(char type, const char *body, size_t length) {
  hold_decoded(length > 0 && body[0] == 'w');
  own_methods->putmessage_noblock(type, body, length);
}

/* Regent's superuser runs the relay to the witness, and the subscriptions of an online upgrade. */
static void on_authentication(Port *port, int status) {
  if (next_authentication != NULL) next_authentication(port, status);
  if (!am_walsender || strcmp(port->user_name, "regent") == 0) return;
  own_methods = PqCommMethods;
  sender_methods = *own_methods;
  sender_methods.putmessage = on_reply;
  sender_methods.putmessage_noblock = on_stream;
  PqCommMethods = &sender_methods;
}

/* --- subscriptions --- */

static WalReceiverFunctionsType receiver_functions;
static walrcv_send_fn own_send;

/* A publisher never sends again what has been reported as flushed. */
static void on_feedback(WalReceiverConn *connection, const char *body, int length) {
  static uint64 reported;
  uint64 position = reported;
  if (length >= FEEDBACK_FLUSH + (int)sizeof position && body[0] == 'r')
    memcpy(&position, body + FEEDBACK_FLUSH, sizeof position);
  /* The first report covers what an earlier worker has committed, but perhaps not flushed. */
  if (regent_enabled && position != reported)
    await_standbys(reported == 0 ? flush_all() : flushed());
  reported = position;
  own_send(connection, body, length);
}

/* A worker has loaded these functions by its first commit, and has sent nothing before it. */
static void on_transaction(XactEvent event, void *argument) {
  if (event != XACT_EVENT_PRE_COMMIT || own_send != NULL || WalReceiverFunctions == NULL ||
      !IsLogicalWorker())
    return;
  receiver_functions = *WalReceiverFunctions;
  own_send = receiver_functions.walrcv_send;
  receiver_functions.walrcv_send = on_feedback;
  WalReceiverFunctions = &receiver_functions;
}

/* --- queries --- */

static object_access_hook_type next_access;
static ExecutorRun_hook_type next_run;
/* Whether the statement draws a number, whose WAL belongs to no commit. */
static bool draws_number;
/* Whether the transaction reads a slot. A cursor can do so in any of its later statements. */
static bool reads_slot;
static bool changes_slots;
static int depth;

static void on_access(ObjectAccessType access, Oid catalog, Oid object, int part, void *argument) {
  if (next_access != NULL) next_access(access, catalog, object, part, argument);
  if (access != OAT_FUNCTION_EXECUTE) return;
  draws_number |= object == NEXTVAL && synchronous_commit > SYNCHRONOUS_COMMIT_LOCAL_FLUSH;
  reads_slot |= object >= FIRST_SLOT_CHANGES && object <= LAST_SLOT_CHANGES;
  changes_slots |= object == CREATE_LOGICAL_SLOT || object == DROP_SLOT ||
                   (object >= FIRST_LOGICAL_COPY && object <= LAST_LOGICAL_COPY);
}

/* The rows may have been sent, but the client uses them only when the statement has succeeded. */
static void finish_rows(const QueryDesc *query, uint64 count) {
  bool to_client = query->dest->mydest == DestRemote || query->dest->mydest == DestRemoteExecute;
  bool holds = regent_enabled && to_client && query->operation == CMD_SELECT;
  if (count == 0 || query->estate->es_processed < count) draws_number = false;
  if (holds && !RecoveryInProgress()) await_standbys(flush_all());
}

#if PG_VERSION_NUM >= 180000
#define RUN_PARAMETERS QueryDesc *query, ScanDirection direction, uint64 count
#define RUN_ARGUMENTS query, direction, count
#else
#define RUN_PARAMETERS QueryDesc *query, ScanDirection direction, uint64 count, bool once
#define RUN_ARGUMENTS query, direction, count, once
#endif

static void on_run(RUN_PARAMETERS) {
  depth++;
  PG_TRY();
  { next_run(RUN_ARGUMENTS); }
  PG_CATCH();
  {
    depth--;
    PG_RE_THROW();
  }
  PG_END_TRY();
  if (--depth > 0) return;
  if (draws_number) finish_rows(query, count);
  if (reads_slot && regent_enabled && !RecoveryInProgress()) await_standbys(flushed());
  if (changes_slots) {
    changes_slots = false;
    publish_slots();
  }
}

static void forget_slot_reads(XactEvent event, void *argument) {
  if (event != XACT_EVENT_PRE_COMMIT) reads_slot = false;
}

void regent_init_outside_commits(void) {
  next_message = emit_log_hook;
  emit_log_hook = on_message;
  next_authentication = ClientAuthentication_hook;
  ClientAuthentication_hook = on_authentication;
  RegisterXactCallback(on_transaction, NULL);
  RegisterXactCallback(forget_slot_reads, NULL);
  next_access = object_access_hook;
  object_access_hook = on_access;
  next_run = ExecutorRun_hook ? ExecutorRun_hook : standard_ExecutorRun;
  ExecutorRun_hook = on_run;
}
