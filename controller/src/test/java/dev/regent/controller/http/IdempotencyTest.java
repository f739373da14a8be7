package dev.regent.controller.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.IdempotencyKey;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.CommandResult;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class IdempotencyTest {
  @AutoClose private final RunningServer server = new RunningServer();

  @Test
  void theLeaderCanTellARetryFromAnotherCommandUnderTheSameKey() {
    IdempotencyKey first = key("switchover", "{}", "one");

    assertThat(key("switchover", "{}", "one")).isEqualTo(first);
    assertThat(key("switchover", "{}", "two").name()).isNotEqualTo(first.name());
    assertThat(List.of(key("pause", "{}", "one"), key("switchover", "{\"target\":\"b\"}", "one")))
        .allMatch(other -> other.name().equals(first.name()) && !other.equals(first));
  }

  @Test
  void aKeyOfAnotherFormOrOfAnotherCommandIsRefused() {
    assertThat(post("pause", "{}", "no key")).isEqualTo(400);
    server.access.result =
        CompletableFuture.completedFuture(
            new CommandResult.Refused(CommandResult.Kind.KEY_USED, "used"));
    assertThat(post("pause", "{}", "one")).isEqualTo(422);
  }

  private IdempotencyKey key(String verb, String body, String key) {
    assertThat(post(verb, body, key)).isEqualTo(202);
    return ((Command.Once) server.access.asked.getLast()).key();
  }

  private int post(String verb, String body, String key) {
    return server
        .send(
            "POST",
            "/api/v1/databases/orders/" + verb,
            body,
            Map.of("Content-Type", "application/json", "Idempotency-Key", key))
        .code();
  }
}
