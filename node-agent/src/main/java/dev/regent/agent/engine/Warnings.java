package dev.regent.agent.engine;

import dev.regent.protocol.report.NodeReport.Warning;
import dev.regent.protocol.text.MessageText;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a person should mend on this node though nothing failed yet; each look takes it along to
 * {@code status}. Whoever checks something says what it found each time: one warning of a code, or
 * none any more. Thread-safe. Logged when it changes.
 */
public final class Warnings {
  private static final Logger LOG = LoggerFactory.getLogger(Warnings.class);

  private final ConcurrentSkipListMap<String, String> messages = new ConcurrentSkipListMap<>();

  /** The check of {@code code} found this, or nothing. */
  public void set(String code, Optional<String> found) {
    Optional<String> message = found.map(MessageText::forReaders);
    Optional<String> before =
        Optional.ofNullable(
            message.isPresent() ? messages.put(code, message.get()) : messages.remove(code));
    if (!before.equals(message)) {
      LOG.warn("warning={} {}", code, message.orElse("is over"));
    }
  }

  /** All that is to be mended, by code. */
  public List<Warning> now() {
    return messages.entrySet().stream()
        .map(entry -> new Warning(entry.getKey(), entry.getValue()))
        .toList();
  }
}
