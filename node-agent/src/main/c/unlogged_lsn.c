/*
 * Lets the agent continue the counter from which indexes of unlogged tables take their LSNs.
 *
 * Recovery resets that counter together with the tables. If the agent has kept the tables, a GiST
 * search would take the old, higher LSNs for concurrent page splits, and return rows twice.
 */
#include "postgres.h"

#include "access/xlog.h"
#include "miscadmin.h"
#include "utils/guc.h"

void regent_init_unlogged_lsn(void);

static char *wanted;

/* PostgreSQL offers no way to set the counter, only to take its next value. */
static bool advance(char **value, void **extra, GucSource source) {
  if (source != PGC_S_SESSION) return true;
  uint64 target = strtoull(*value, NULL, 10);
  while (GetFakeLSNForUnloggedRel() < target) CHECK_FOR_INTERRUPTS();
  return true;
}

void regent_init_unlogged_lsn(void) {
  DefineCustomStringVariable(
      "regent.unlogged_lsn", "Advances the LSN counter of unlogged indexes.", NULL, &wanted, "0",
      PGC_SUSET, GUC_NO_SHOW_ALL | GUC_NOT_IN_SAMPLE | GUC_DISALLOW_IN_FILE, advance, NULL, NULL);
}
