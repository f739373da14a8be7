package dev.regent.agent.cli.command.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.Bodies;
import dev.regent.agent.cli.Cli;
import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.ScriptedNode;
import dev.regent.agent.cli.terminal.Keyboard;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WatchCommandTest {
  private final ScriptedNode node =
      new ScriptedNode().withOrders(Bodies.serving("a", "3.17", "2.9"));

  @AfterEach
  void stop() {
    node.close();
  }

  /** Presses the keys in order. A dot stands for a pause. */
  private static final class Fingers implements Keyboard {
    private final Deque<Character> keys = new ArrayDeque<>();

    Fingers(String pressed) {
      pressed.chars().forEach(key -> keys.add((char) key));
    }

    @Override
    public Optional<Character> next(Duration patience) {
      return Optional.of(keys.remove()).filter(key -> key != '.');
    }

    @Override
    public void close() {
      assertThat(keys).as("keys that nobody waited for").isEmpty();
    }
  }

  private Cli.Run watch(Keyboard.Source keys) {
    return Cli.run(new WatchCommand(keys), Path.of("/nonexistent"), "--url", node.url());
  }

  @Test
  void theStatusIsShownAgainUntilSomebodyQuits() {
    Cli.Run run = watch(() -> Optional.of(new Fingers("..xq")));

    assertThat(run.code()).isEqualTo(ExitCodes.OK);
    assertThat(run.out().split("orders: a is primary, redundant", -1)).hasSize(5);
    assertThat(node.commands()).isEmpty();
  }

  @Test
  void aKeyAsksBeforeItDoesAnything() {
    node.onCommand("pause", 409, "{\"error\":\"conflict\",\"message\":\"it is too late\"}");

    Cli.Run run = watch(() -> Optional.of(new Fingers("snpy q")));

    assertThat(run.out()).contains("Switch over? [y/n]", "Pause automatic failover?");
    assertThat(run.out() + run.err()).contains("it is too late");
    assertThat(node.commands()).singleElement().asString().startsWith("POST").contains("/pause");
  }

  @Test
  void withoutAKeyboardItSaysWhatScriptsDo() {
    Cli.Run run = watch(Optional::empty);

    assertThat(run.code()).isEqualTo(ExitCodes.USAGE);
    assertThat(run.err()).contains("regent status --json");
  }
}
