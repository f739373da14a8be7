package dev.regent.controller.http;

import dev.regent.protocol.Command;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.message.CommandResult;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Commands that came with an {@code Idempotency-Key}, so that a client's retry does nothing twice.
 *
 * <p><b>Guarantees.</b> A command that was accepted, is under way, or whose outcome is not known is
 * not given again under its key. One that changed nothing may be. Only this server knows the keys,
 * and only the newest {@value #MOST}.
 */
final class IdempotencyKeys {
  static final String HEADER = "Idempotency-Key";
  static final int MOST = 256;

  private record Given(
      DatabaseName database, Command command, CompletionStage<CommandResult> result) {}

  private final SequencedMap<String, Given> given = new LinkedHashMap<>();

  static boolean isValid(String key) {
    return key.matches("\\p{Graph}{1,255}");
  }

  /** What became of the first command with that key; empty when that was another command. */
  synchronized Optional<CompletionStage<CommandResult>> once(
      String key,
      DatabaseName database,
      Command command,
      Supplier<CompletionStage<CommandResult>> give) {
    Given first = given.get(key);
    if (first != null) {
      boolean isSame = first.database().equals(database) && first.command().equals(command);
      return isSame ? Optional.of(first.result()) : Optional.empty();
    }
    Given now = new Given(database, command, give.get());
    given.put(key, now);
    if (given.size() > MOST) {
      given.pollFirstEntry();
    }
    return Optional.of(now.result().thenApply(result -> settled(key, now, result)));
  }

  private synchronized CommandResult settled(String key, Given one, CommandResult result) {
    if (!(result instanceof CommandResult.Accepted)) {
      given.remove(key, one);
    }
    return result;
  }
}
