package dev.regent.agent.guard.core;

import dev.regent.agent.guard.core.renewal.RenewalPlan;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Token;
import java.time.Duration;

/** A command from the daemon to its guard. The interface {@code Guard} documents each guarantee. */
public sealed interface GuardCommand {
  /** Gives the guard the token and the deadline of a renewal. */
  record Arm(Armed armed) implements GuardCommand {}

  /** Marks a token as dead, so that it is never armed again (V7). */
  record MarkDead(Token token) implements GuardCommand {}

  /** Records the revision of an Instruction before the daemon acts on that Instruction (L5). */
  record Obey(Revision revision) implements GuardCommand {}

  /** Starts a server in recovery (H1). */
  record Start(Launch launch) implements GuardCommand {}

  /** Promotes the server, after checking the token again at that moment (H3). */
  record Promote(Token token) implements GuardCommand {}

  /** Kills every process of the data directory, and verifies that none is left (V4). */
  record Kill(KillMode manner) implements GuardCommand {}

  /** Adds the VIP or refreshes its lifetime (P1). A lifetime of zero means no limit. */
  record AddVip(Token token, Duration lifetime) implements GuardCommand {}

  /** Removes the VIP (P1). */
  record DropVip() implements GuardCommand {}

  /** Disarms the guard for a committed pause, or ends the pause (H6). */
  record Pause(boolean paused) implements GuardCommand {}

  /**
   * Has the guard renew the armed token's lease by itself, in addition to the daemon's renewals.
   * The guard sends its requests to the voters' keepers (G4).
   */
  record Renew(RenewalPlan plan) implements GuardCommand {}

  /** Asks how far the guard's own renewals have moved the deadline (G5). */
  record AskRenewal() implements GuardCommand {}
}
