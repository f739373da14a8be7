package dev.regent.agent.guard.core;

/** How the server is killed. See the stop order in docs/internals/postgres.md. */
public enum KillMode {
  /** Sends SIGQUIT, waits up to 200 ms, and then continues like {@link #AT_ONCE}. */
  QUIT_THEN_KILL,
  /** Sends SIGSTOP to the postmaster, and SIGKILL to all processes. */
  AT_ONCE
}
