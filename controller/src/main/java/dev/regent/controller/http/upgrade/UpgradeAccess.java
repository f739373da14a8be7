package dev.regent.controller.http.upgrade;

import java.util.concurrent.CompletionStage;

/** What the HTTP server needs of a data node for an upgrade. Called by any thread; never blocks. */
public interface UpgradeAccess {
  /**
   * Starts the check or preparation that the request asks for, unless the request repeats an
   * earlier one. The stage completes within seconds, with an incomplete answer if that work is
   * still running.
   */
  CompletionStage<UpgradeCheck.Answer> check(UpgradeCheck request);
}
