package dev.regent.protocol.upgrade;

import dev.regent.protocol.text.Limit;
import java.util.Optional;

/**
 * What the ledger knows about an online upgrade beyond its stage.
 *
 * @param switches how often the serving version has been switched, including switches back
 * @param failure why replication between the versions has ended without an operator's command
 */
public record OnlineProgress(
    int switches, @Limit(bytes = Limit.MESSAGE_BYTES) Optional<String> failure) {
  /** The progress when the upgrade starts. */
  public static final OnlineProgress NONE = new OnlineProgress(0, Optional.empty());

  /** Returns whether the new version is the one that serves. */
  public boolean isOnNewVersion() {
    return switches % 2 == 1;
  }
}
