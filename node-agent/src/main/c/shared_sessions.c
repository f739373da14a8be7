/*
 * Keeps one client's session state from reaching another on a connection that the pooler shares
 * (rule E6 of docs/internals/safety.md).
 *
 * The pooler marks such a connection by setting regent.shared_session. Its value is the number of
 * the session port, followed by the settings that PgBouncer restores for each client, with a comma
 * after every item. From then on, state that would outlive the transaction is an error.
 */
#include "postgres.h"

#include "access/genam.h"
#include "access/table.h"
#include "access/xact.h"
#include "catalog/indexing.h"
#include "catalog/namespace.h"
#include "catalog/objectaccess.h"
#include "catalog/pg_depend.h"
#include "catalog/pg_namespace.h"
#include "commands/tablecmds.h"
#include "nodes/parsenodes.h"
#include "utils/fmgroids.h"
#include "utils/guc_tables.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

/* The OIDs of built-in functions never change, unlike the names of their macros. */
#define NEXTVAL 1574
#define CURRVAL 1575
#define SET_CONFIG 2078
#define LASTVAL 2559
#define IS_SESSION_LOCK(oid) (((oid) >= 2880 && (oid) <= 2883) || ((oid) >= 2886 && (oid) <= 2889))

void regent_init_shared_sessions(void);
void regent_refuse_session_state(Node *statement);
void regent_check_session_settings(void);

static char *requested_mark;
/* A copy, so that no client can remove the mark. */
static const char *mark;
static bool calls_set_config, calls_nextval;
static object_access_hook_type next_access;

static void refuse(const char *what, const char *instead) {
  ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
                  errmsg("%s is not allowed on a port with transaction pooling", what),
                  errdetail("Other clients use this session between your transactions."),
                  errhint("%sConnect to the session port, %ld.", instead, strtol(mark, NULL, 10))));
}

static bool outlives_transaction(const struct config_generic *setting) {
  for (const GucStack *level = setting->stack; level != NULL; level = level->prev) {
    if (level->state == GUC_SET_LOCAL) return true;
    if (level->state == GUC_SET) {
      /* Both functions may return the same buffer. */
      const char *now = GetConfigOption(setting->name, false, false);
      now = pstrdup(now == NULL ? "" : now);
      const char *initial = GetConfigOptionResetString(setting->name);
      return strcmp(now, initial == NULL ? "" : initial) != 0;
    }
  }
  return false;
}

/* Every transaction begins with the defaults of these. */
static bool is_of_transaction(const char *name) {
  return strcmp(name, "transaction_isolation") == 0 || strcmp(name, "transaction_read_only") == 0 ||
         strcmp(name, "transaction_deferrable") == 0;
}

/* Drivers set the last two when they connect, and neither changes a result. */
static bool is_harmless(const struct config_generic *setting) {
  const char *name = setting->name;
  return ((setting->flags & GUC_REPORT) && strstr(mark, psprintf(",%s,", name)) != NULL) ||
         is_of_transaction(name) || strcmp(name, "client_min_messages") == 0 ||
         (strcmp(name, "extra_float_digits") == 0 &&
          strtol(GetConfigOption(name, false, false), NULL, 10) > 0);
}

void regent_check_session_settings(void) {
  if (mark == NULL) return;
#if PG_VERSION_NUM >= 160000
  int count;
  struct config_generic **all = get_guc_variables(&count);
#else
  int count = GetNumConfigOptions();
  struct config_generic **all = get_guc_variables();
#endif
  for (int i = 0; i < count; i++) {
    if (all[i]->stack != NULL && !is_harmless(all[i]) && outlives_transaction(all[i]))
      refuse(psprintf("changing %s for the session", all[i]->name),
             "Use SET LOCAL or ALTER ROLE if you can. ");
  }
}

/* The commit is about to drop the tables with ON COMMIT DROP, and doing so twice is harmless. */
static void check_temporary_objects(void) {
  Oid schema, toast_schema;
  GetTempNamespaceState(&schema, &toast_schema);
  if (!OidIsValid(schema)) return;
  PushActiveSnapshot(GetTransactionSnapshot());
  PreCommit_on_commit_actions();
  PopActiveSnapshot();
  CommandCounterIncrement();
  ScanKeyData keys[2];
  ScanKeyInit(&keys[0], Anum_pg_depend_refclassid, BTEqualStrategyNumber, F_OIDEQ,
              ObjectIdGetDatum(NamespaceRelationId));
  ScanKeyInit(&keys[1], Anum_pg_depend_refobjid, BTEqualStrategyNumber, F_OIDEQ,
              ObjectIdGetDatum(schema));
  Relation dependencies = table_open(DependRelationId, AccessShareLock);
  SysScanDesc scan = systable_beginscan(dependencies, DependReferenceIndexId, true, NULL, 2, keys);
  bool is_left = systable_getnext(scan) != NULL;
  systable_endscan(scan);
  table_close(dependencies, AccessShareLock);
  if (is_left)
    refuse("keeping a temporary object after its transaction", "Use ON COMMIT DROP if you can. ");
}

static void on_transaction(XactEvent event, void *argument) {
  if (mark == NULL) {
    if (event == XACT_EVENT_COMMIT && requested_mark[0] != '\0')
      mark = MemoryContextStrdup(TopMemoryContext, requested_mark);
  } else if (event == XACT_EVENT_PRE_COMMIT || event == XACT_EVENT_PRE_PREPARE) {
    if (calls_set_config) regent_check_session_settings();
    if (event == XACT_EVENT_PRE_COMMIT && (MyXactFlags & XACT_FLAGS_ACCESSEDTEMPNAMESPACE))
      check_temporary_objects();
  } else {
    calls_set_config = calls_nextval = false;
  }
}

static void on_access(ObjectAccessType access, Oid catalog, Oid object, int part, void *argument) {
  if (next_access != NULL) next_access(access, catalog, object, part, argument);
  if (mark == NULL || access != OAT_FUNCTION_EXECUTE) return;
  calls_set_config |= object == SET_CONFIG;
  calls_nextval |= object == NEXTVAL;
  if (IS_SESSION_LOCK(object))
    refuse("a session's advisory lock", "Use pg_advisory_xact_lock if you can. ");
  /* An identity column draws its number without calling nextval. */
  if ((object == CURRVAL || object == LASTVAL) && !calls_nextval &&
      !TransactionIdIsValid(GetTopTransactionIdIfAny()))
    refuse("asking for an earlier transaction's sequence value", "Use RETURNING if you can. ");
}

void regent_refuse_session_state(Node *statement) {
  if (mark == NULL) return;
  if (IsA(statement, ListenStmt)) refuse("LISTEN", "");
  if (IsA(statement, PrepareStmt)) refuse("PREPARE", "");
  if (IsA(statement, DeclareCursorStmt) &&
      (((DeclareCursorStmt *)statement)->options & CURSOR_OPT_HOLD))
    refuse("a cursor WITH HOLD", "");
}

void regent_init_shared_sessions(void) {
  DefineCustomStringVariable(
      "regent.shared_session", "Marks a session that a pooler shares between clients.", NULL,
      &requested_mark, "", PGC_USERSET, GUC_NO_SHOW_ALL | GUC_NOT_IN_SAMPLE | GUC_DISALLOW_IN_FILE,
      NULL, NULL, NULL);
  RegisterXactCallback(on_transaction, NULL);
  next_access = object_access_hook;
  object_access_hook = on_access;
}
