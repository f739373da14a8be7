package dev.regent.controller.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.http.RunningServer.Answer;
import dev.regent.protocol.message.CommandResult;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class IdempotencyTest {
  @AutoClose private final RunningServer server = new RunningServer();

  @Test
  void aRetryGetsTheFirstAnswerAndDoesNothing() {
    Answer first = post("switchover", "one");

    assertThat(first.code()).isEqualTo(202);
    assertThat(post("switchover", "one").body()).isEqualTo(first.body());
    assertThat(post("pause", "one").code()).isEqualTo(422);
    assertThat(post("pause", "no key").code()).isEqualTo(400);
    assertThat(server.access.asked).hasSize(1);
  }

  @Test
  void whatWasRefusedIsTriedAgainButNotWhatMayHaveBeenDone() {
    server.access.result =
        CompletableFuture.completedFuture(
            new CommandResult.Refused(CommandResult.Kind.UNFIT, "it lags"));
    assertThat(post("switchover", "one").code()).isEqualTo(412);
    server.access.result = CompletableFuture.failedFuture(new TimeoutException());

    assertThat(post("switchover", "one").body()).contains("outcome-unknown");
    assertThat(post("switchover", "one").body()).contains("outcome-unknown");
    assertThat(server.access.asked).hasSize(2);
  }

  @Test
  void onlyTheNewestKeysAreKept() {
    for (int key = 0; key <= IdempotencyKeys.MOST; key++) {
      post("pause", "key-" + key);
    }

    assertThat(post("resume", "key-1").code()).isEqualTo(422);
    assertThat(post("resume", "key-0").code()).isEqualTo(202);
  }

  private Answer post(String verb, String key) {
    return server.send(
        "POST",
        "/api/v1/databases/orders/" + verb,
        "{}",
        Map.of("Content-Type", "application/json", "Idempotency-Key", key));
  }
}
