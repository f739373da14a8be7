/*
 * Keeps a commit waiting for the synchronous standby when its backend is canceled or terminated.
 *
 * PostgreSQL ends that wait on SIGINT or SIGTERM. The rows then become visible and the client is
 * told of success, although a failover would discard them. This library defers both signals from
 * before the commit record until after the wait (rule S6 of docs/internals/safety.md). It never
 * defers SIGQUIT, so fencing and immediate shutdowns work as before.
 *
 * A signal mask would cover only one thread, and extensions such as PL/Java start others. Handlers
 * belong to the whole process, so the library replaces them. It does so again for each commit,
 * because background workers and extensions install their own handlers at any time.
 */
#include "postgres.h"

#include <signal.h>
#include <stdatomic.h>
#include <unistd.h>

#include "access/xact.h"
#include "access/xlog.h"
#if PG_VERSION_NUM >= 150000
#include "access/xlogrecovery.h"
#endif
#include "fmgr.h"
#include "miscadmin.h"
#include "pgstat.h"
#include "replication/logicalworker.h"
#include "replication/syncrep.h"
#include "storage/latch.h"
#include "storage/pmsignal.h"
#include "storage/proc.h"
#include "tcop/pquery.h"
#include "tcop/utility.h"
#include "utils/guc.h"
#if PG_VERSION_NUM >= 140000
#include "utils/wait_event.h"
#endif

/* CommitLibraryCheck asks for a restart while a server runs with a lower version. */
#ifndef LIBRARY_VERSION
#define LIBRARY_VERSION 1
#endif

PG_MODULE_MAGIC;
PGDLLEXPORT void _PG_init(void);
void regent_exit_if_orphaned(void);
void regent_init_outside_commits(void);
void regent_init_refusals(void);
void regent_init_release(void);
void regent_init_shared_sessions(void);
void regent_init_stop_writes(void);
void regent_init_unlogged_lsn(void);
void regent_keep_read_only(void);
void regent_refuse_session_state(Node *statement);
void regent_check_session_settings(void);

bool regent_enabled = true;
static int version;
static atomic_bool deferring, arrived[NSIG];
static struct sigaction deferral, own_cancel_handler, own_terminate_handler;
static ProcessUtility_hook_type next_utility;
static emit_log_hook_type next_message;

static void deliver(int number) {
  if (atomic_exchange(&arrived[number], false)) raise(number);
}

static void on_signal(int number) {
  arrived[number] = true;
  /* On another thread, this handler can still be running when the commit ends. */
  if (!deferring) deliver(number);
}

static void defer_interrupts(void) {
  if (deferring || !regent_enabled || synchronous_commit <= SYNCHRONOUS_COMMIT_LOCAL_FLUSH) return;
  deferring = true;
  sigaction(SIGINT, &deferral, &own_cancel_handler);
  sigaction(SIGTERM, &deferral, &own_terminate_handler);
  /* A cancel that has already arrived aborts the transaction before its commit record exists. */
  CHECK_FOR_INTERRUPTS();
}

/* The postmaster's death ends a wait for the standbys, but confirms nothing. */
void regent_exit_if_orphaned(void) {
  if (ProcDiePending && !PostmasterIsAliveInternal()) _exit(2);
}

static void deliver_interrupts(void) {
  if (!deferring) return;
  regent_exit_if_orphaned();
  sigaction(SIGINT, &own_cancel_handler, NULL);
  sigaction(SIGTERM, &own_terminate_handler, NULL);
  deferring = false;
  deliver(SIGINT);
  deliver(SIGTERM);
  /*
   * The cancel must still stop a procedure that goes on. If the client's statement has finished,
   * it would only turn success into an error, for example when the duration is logged.
   */
  if (MyProcPort != NULL && ActivePortal == NULL) QueryCancelPending = false;
}

/*
 * An interrupt can get past the deferral if its handler had already begun on another thread, or if
 * an extension sets PostgreSQL's flags directly. PostgreSQL logs a warning before it leaves the
 * queue of waiting commits, so the wait is finished here, and the warning is then untrue.
 */
static void on_message(ErrorData *message) {
  if (deferring && message->elevel == WARNING && MyProc->syncRepState == SYNC_REP_WAITING) {
    while (MyProc->syncRepState == SYNC_REP_WAITING) {
      int events = WaitLatch(MyLatch, WL_LATCH_SET | WL_POSTMASTER_DEATH, -1, WAIT_EVENT_SYNC_REP);
      if (events & WL_POSTMASTER_DEATH) _exit(2);
      ResetLatch(MyLatch);
    }
    message->output_to_server = message->output_to_client = false;
    /* PostgreSQL has already forgotten the cancel. */
    if (!ProcDiePending) arrived[SIGINT] = true;
  } else if (next_message != NULL) {
    next_message(message);
  }
}

/* A starting subscription confirms all that recovery replayed, so a standby must have that. */
static void await_recovered_commits(void) {
  static bool confirmed;
  if (confirmed) return;
  defer_interrupts();
  if (!deferring) return;
  HOLD_INTERRUPTS();
  SyncRepWaitForLSN(GetXLogReplayRecPtr(NULL), false);
  RESUME_INTERRUPTS();
  confirmed = true;
}

static void on_transaction(XactEvent event, void *argument) {
  if (event == XACT_EVENT_PRE_COMMIT || event == XACT_EVENT_PRE_PREPARE) {
    /*
     * The postmaster's death ends all waits, so this transaction may have read unconfirmed rows.
     * A subscription can save the system call, because its reports wait for the standbys.
     */
    if (IsLogicalWorker())
      await_recovered_commits();
    else if (regent_enabled && !PostmasterIsAliveInternal())
      ereport(FATAL, (errcode(ERRCODE_ADMIN_SHUTDOWN),
                      errmsg("terminating connection because the postmaster has exited")));
    if (event == XACT_EVENT_PRE_PREPARE || TransactionIdIsValid(GetTopTransactionIdIfAny()))
      defer_interrupts();
  } else if (event == XACT_EVENT_COMMIT || event == XACT_EVENT_PREPARE ||
             event == XACT_EVENT_ABORT) {
    deliver_interrupts();
  }
}

/* The second phase waits inside its statement. The end of its transaction delivers the signals. */
static void on_utility(PlannedStmt *plan, const char *text,
#if PG_VERSION_NUM >= 140000
                       bool read_only_tree,
#endif
                       ProcessUtilityContext context, ParamListInfo parameters,
                       QueryEnvironment *environment, DestReceiver *receiver,
#if PG_VERSION_NUM >= 130000
                       QueryCompletion *completion
#else
                       char *completion
#endif
) {
  if (IsA(plan->utilityStmt, TransactionStmt) && !IsTransactionBlock()) {
    TransactionStmtKind kind = ((TransactionStmt *)plan->utilityStmt)->kind;
    if (kind == TRANS_STMT_COMMIT_PREPARED || kind == TRANS_STMT_ROLLBACK_PREPARED)
      defer_interrupts();
  }
  bool was_read_only = XactReadOnly;
  /* A statement that ends the transaction can free its own plan. */
  bool sets_session =
      IsA(plan->utilityStmt, VariableSetStmt) && !((VariableSetStmt *)plan->utilityStmt)->is_local;
  regent_refuse_session_state(plan->utilityStmt);
#if PG_VERSION_NUM >= 140000
  next_utility(plan, text, read_only_tree, context, parameters, environment, receiver, completion);
#else
  next_utility(plan, text, context, parameters, environment, receiver, completion);
#endif
  if (was_read_only) regent_keep_read_only();
  if (sets_session) regent_check_session_settings();
}

void _PG_init(void) {
  DefineCustomBoolVariable("regent.protect_commits",
                           "Keeps a canceled commit waiting for the synchronous standby.", NULL,
                           &regent_enabled, true, PGC_SIGHUP, 0, NULL, NULL, NULL);
  DefineCustomIntVariable("regent.library_version", "Shows the version of the commit library.",
                          NULL, &version, LIBRARY_VERSION, LIBRARY_VERSION, LIBRARY_VERSION,
                          PGC_INTERNAL, GUC_NO_SHOW_ALL | GUC_NOT_IN_SAMPLE | GUC_DISALLOW_IN_FILE,
                          NULL, NULL, NULL);
  deferral.sa_handler = on_signal;
  /* Go's runtime requires SA_ONSTACK of every handler that can run on one of its threads. */
  deferral.sa_flags = SA_RESTART | SA_ONSTACK;
  sigemptyset(&deferral.sa_mask);
  RegisterXactCallback(on_transaction, NULL);
  next_utility = ProcessUtility_hook ? ProcessUtility_hook : standard_ProcessUtility;
  ProcessUtility_hook = on_utility;
  next_message = emit_log_hook;
  emit_log_hook = on_message;
  regent_init_outside_commits();
  regent_init_refusals();
  regent_init_release();
  regent_init_shared_sessions();
  regent_init_stop_writes();
  regent_init_unlogged_lsn();
}
