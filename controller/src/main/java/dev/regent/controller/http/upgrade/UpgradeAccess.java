package dev.regent.controller.http.upgrade;

import java.util.concurrent.CompletionStage;

/** What the HTTP server needs of a data node for an upgrade. Called by any thread; never blocks. */
public interface UpgradeAccess {
  /** Starts the work of a new request. The stage completes within seconds, even if that has not. */
  CompletionStage<UpgradeCheck.Answer> check(UpgradeCheck request);
}
