package dev.regent.agent.engine;

import dev.regent.protocol.report.NodeReport.Warning;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.text.MessageText;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The conditions on this node that an operator should fix although nothing has failed yet. Each
 * check sets or clears the warning with its own code. The node includes the warnings in every
 * report, so that {@code status} shows them. Changes are logged. This class is thread-safe.
 */
public final class Warnings {
  private static final Logger LOG = LoggerFactory.getLogger(Warnings.class);

  private final ConcurrentSkipListMap<WarningCode, String> messages = new ConcurrentSkipListMap<>();

  /** Sets the warning of {@code code}, or clears it if nothing was found. */
  public void set(WarningCode code, Optional<String> found) {
    Optional<String> message = found.map(MessageText::forReaders);
    Optional<String> before =
        Optional.ofNullable(
            message.isPresent() ? messages.put(code, message.get()) : messages.remove(code));
    if (!before.equals(message)
        && !before.map(Warnings::gist).equals(message.map(Warnings::gist))) {
      LOG.warn("warning={} {}", code, message.orElse("is over"));
    }
  }

  /** Returns the current warnings, ordered by code. */
  public List<Warning> now() {
    return messages.entrySet().stream()
        .map(entry -> new Warning(entry.getKey().text(), entry.getValue()))
        .toList();
  }

  /**
   * Removes sizes, durations and percentages from a message, so that a warning is not logged again
   * when only those have changed.
   */
  private static String gist(String message) {
    return message.replaceAll(" ?[0-9.]+(%| ([kMGT]?B|s|min|h)\\b)", "");
  }
}
