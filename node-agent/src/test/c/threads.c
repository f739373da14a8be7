/* Functions that start threads in a backend, as PL/Java does. See
 * ThreadsExtension.java. */
#include "postgres.h"

#include <pthread.h>
#include <signal.h>
#include <unistd.h>

#include "fmgr.h"
#include "replication/syncrep.h"
#include "storage/proc.h"

PG_FUNCTION_INFO_V1(start_thread);
PG_FUNCTION_INFO_V1(cancel_during_next_wait);

static struct sigaction cancel_handler;

static void *idle(void *unused) {
  for (;;)
    pause();
  return NULL;
}

/* Behaves like a thread that received SIGINT before the commit and then had to
 * wait for a CPU. */
static void *cancel_late(void *unused) {
  siginfo_t sender = {.si_signo = SIGINT};
  while (MyProc->syncRepState != SYNC_REP_WAITING)
    usleep(100);
  if (cancel_handler.sa_flags & SA_SIGINFO)
    cancel_handler.sa_sigaction(SIGINT, &sender, NULL);
  else
    cancel_handler.sa_handler(SIGINT);
  return NULL;
}

Datum start_thread(PG_FUNCTION_ARGS) {
  pthread_t thread;
  if (pthread_create(&thread, NULL, idle, NULL) != 0)
    elog(ERROR, "could not start a thread");
  PG_RETURN_VOID();
}

Datum cancel_during_next_wait(PG_FUNCTION_ARGS) {
  pthread_t thread;
  sigaction(SIGINT, NULL, &cancel_handler);
  if (pthread_create(&thread, NULL, cancel_late, NULL) != 0)
    elog(ERROR, "could not start a thread");
  PG_RETURN_VOID();
}
