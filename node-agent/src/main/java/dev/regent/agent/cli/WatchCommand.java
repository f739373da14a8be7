package dev.regent.agent.cli;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code regent watch}: the status as it changes, and keys for what is done by day. */
final class WatchCommand extends Asking {

  private static final Duration BEAT = Duration.ofSeconds(1);
  private static final Duration THINKING = Duration.ofMinutes(1);

  private final Keyboard.Source source;

  WatchCommand(Keyboard.Source source) {
    super(
        new Syntax(
            "watch",
            """
            Shows the status each second. Keys: s hands the primary over, p pauses and resumes
            automatic role changes, each after asking; q quits.\
            """,
            Shared.REACHING),
        "the status as it changes, with keys for switchover and pause");
    this.source = source;
  }

  @Override
  int run(Request request, Choice.Made.One database) {
    Optional<Keyboard> keys = source.open();
    if (keys.isEmpty()) {
      return usageError(
          "this needs a terminal; scripts read regent status --json", request.terminal());
    }
    try (Keyboard own = keys.get()) {
      return new Watching(request, database, own).run();
    }
  }

  /** One look after the other. */
  private record Watching(Request request, Choice.Made.One database, Keyboard keys) {
    int run() {
      while (true) {
        Optional<Json> status = request.nodes().read(database.path()).map(Nodes.Read::json);
        boolean paused = status.filter(known -> known.is("paused")).isPresent();
        show(status, paused ? "resume" : "pause");
        char key = keys.next(BEAT).orElse(' ');
        if (key == 'q') {
          return ExitCodes.OK;
        }
        if (key == 's') {
          ask("switchover", "Hand the primary over?");
        } else if (key == 'p') {
          ask(paused ? "resume" : "pause", paused ? "Resume?" : "Pause automatic role changes?");
        }
      }
    }

    private void show(Optional<Json> status, String other) {
      Terminal terminal = request.terminal();
      Text text =
          status
              .map(known -> new StatusText(known, List.of()).text(terminal.columns()))
              .orElseGet(() ->
                  new Text()
                      .line("No node answered: " + String.join("; ", request.nodes().failures())));
      terminal.clearScreen();
      terminal.print(text.blankLine().line("s switchover   p %s   q quit".formatted(other)));
      terminal.out().flush();
    }

    /** Gives the command as if it were typed, and leaves what it said until a key is pressed. */
    private void ask(String command, String question) {
      print(question + " [y/n] ");
      if (keys.next(THINKING).filter(key -> key == 'y').isPresent()) {
        print(System.lineSeparator());
        ChangeCommands.all(Consent.GIVEN).stream()
            .filter(one -> one.name().equals(command))
            .forEach(one -> one.run(reachingTheSame(), request.terminal()));
        print("any key goes on");
        keys.next(THINKING);
      }
    }

    private List<String> reachingTheSame() {
      List<String> words = new ArrayList<>(List.of("--database", database.name()));
      Stream.of(Shared.CELL, Shared.URL, Shared.CONFIG)
          .map(Option::name)
          .forEach(name ->
              request.arguments().all(name).forEach(value -> words.add(name + "=" + value)));
      return words;
    }

    private void print(String text) {
      request.terminal().out().print(text);
      request.terminal().out().flush();
    }
  }
}
