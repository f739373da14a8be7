package dev.regent.agent.cli.command.status;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.syntax.CommonOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.slf4j.LoggerFactory;

/**
 * Runs {@code regent status} inside the daemon for {@code ask-status}, a helper program that is
 * installed with Regent. A new JVM would take many times as long to load the configuration and set
 * up TLS.
 *
 * <p>A request ends when the caller closes its output. It has five fields that are separated by
 * NUL: "1" if the caller prints to a terminal, "--json" or nothing, and the values of NO_COLOR,
 * TERM and COLUMNS. The response begins with an empty line, which is sent at once. A line with the
 * exit code and the text's length in bytes follows, and then the text.
 *
 * <p>Only the status can be requested, and by one caller at a time. Other callers get no response.
 * If the command writes to standard error, its caller gets only the empty line. In both cases the
 * caller runs the command itself.
 */
public final class StatusService {
  public static final String SOCKET = "status.sock";

  private static final int FIELDS = 5;
  private static final int LONGEST_QUESTION = 4096;
  private static final List<String> OPTIONS = List.of("", CommonOptions.JSON.name());

  private final Path configuration;
  private final Semaphore turn = new Semaphore(1);

  public StatusService(Path configuration) {
    this.configuration = configuration;
  }

  /**
   * Serves a connection on a new platform thread. A busy virtual thread is not preempted, and would
   * delay the agent.
   */
  public void take(SocketChannel caller) {
    Thread.ofPlatform().daemon().name("status").start(() -> serve(caller));
  }

  private void serve(SocketChannel caller) {
    try (caller) {
      answer(Channels.newInputStream(caller), Channels.newOutputStream(caller));
    } catch (IOException gone) {
      // The logger is not a field, because the log format must be chosen before any logger exists.
      LoggerFactory.getLogger(StatusService.class).debug("a caller left: {}", gone.getMessage());
    }
  }

  public void answer(InputStream from, OutputStream to) throws IOException {
    String[] fields = new String(from.readNBytes(LONGEST_QUESTION), UTF_8).split("\0", -1);
    if (fields.length != FIELDS || !OPTIONS.contains(fields[1]) || !turn.tryAcquire()) {
      return;
    }
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    ByteArrayOutputStream complaints = new ByteArrayOutputStream();
    int code;
    try {
      to.write('\n');
      code =
          new StatusCommand()
              .run(
                  fields[1].isEmpty() ? List.of() : List.of(fields[1]),
                  terminal(fields, text, complaints));
    } finally {
      turn.release();
    }
    if (complaints.size() == 0) {
      to.write((code + " " + text.size() + "\n").getBytes(UTF_8));
      text.writeTo(to);
    }
  }

  private Terminal terminal(String[] fields, OutputStream out, OutputStream err) {
    Map<String, String> environment =
        Map.ofEntries(
            Map.entry(CommonOptions.USUAL_ELSEWHERE, configuration.toString()),
            Map.entry("NO_COLOR", fields[2]),
            Map.entry("TERM", fields[3]),
            Map.entry("COLUMNS", fields[4]));
    return new Terminal(
        new PrintStream(out, true, UTF_8),
        new PrintStream(err, true, UTF_8),
        fields[0].equals("1"),
        environment,
        configuration.resolveSibling(""),
        System::nanoTime);
  }
}
