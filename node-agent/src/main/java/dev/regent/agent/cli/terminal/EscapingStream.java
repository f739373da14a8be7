package dev.regent.agent.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.agent.cli.Terminal;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The output stream of Regent's own commands. It escapes the characters that a terminal would
 * interpret, such as control characters (see {@link Printable}).
 *
 * <p>{@code print} keeps line breaks as they are, so it is for text whose line breaks the command
 * has written itself. The argument of {@code println} and each string argument of {@code printf} is
 * treated as one message. The second and later lines of a message are marked as continuations, so
 * that they cannot pass for other output. Colours reach the terminal only through {@link
 * Terminal#print}.
 */
public final class EscapingStream extends PrintStream {
  private final PrintStream target;

  private EscapingStream(PrintStream target) {
    super(new Escaper(target), true, UTF_8);
    this.target = target;
  }

  public static PrintStream around(PrintStream target) {
    return target instanceof EscapingStream ? target : new EscapingStream(target);
  }

  /** Returns the stream behind {@code stream}, for output that is already escaped. */
  public static PrintStream behind(PrintStream stream) {
    return stream instanceof EscapingStream escaping ? escaping.target : stream;
  }

  @Override
  public void println(@Nullable String message) {
    print(Printable.message(String.valueOf(message)) + "\n");
  }

  @Override
  public void println(@Nullable Object message) {
    println(String.valueOf(message));
  }

  @Override
  public PrintStream format(String format, Object... arguments) {
    Object[] messages =
        Stream.of(arguments)
            .map(argument ->
                argument instanceof Number ? argument : Printable.message(String.valueOf(argument)))
            .toArray();
    print(String.format(Locale.ROOT, format, messages));
    return this;
  }

  /**
   * Escapes what is written to it. A {@link PrintStream} passes on only whole characters, so each
   * write can be decoded by itself.
   */
  private static final class Escaper extends OutputStream {
    private final PrintStream target;

    Escaper(PrintStream target) {
      this.target = target;
    }

    @Override
    public void write(int next) {
      write(new byte[] {(byte) next}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      target.print(Printable.text(new String(bytes, offset, length, UTF_8)));
    }

    @Override
    public void flush() {
      target.flush();
    }
  }
}
