package dev.regent.controller.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.config.settings.ClusterSecurity;
import dev.regent.controller.os.ChildJvm;
import dev.regent.controller.tls.KeyMaker;
import dev.regent.controller.tls.MemberKey;
import dev.regent.controller.tls.MemberTls;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.KeyDigest;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Both HTTP ports of a secured node, in a JVM of their own with a daemon's heap. */
final class SmallHeapServer implements AutoCloseable {
  private static final String ANSWER = "answer ";

  final Endpoint plain;
  final Endpoint secured;
  private final Process process;
  private final BufferedReader output;

  SmallHeapServer(Path directory) throws IOException {
    process =
        new ProcessBuilder(
                ChildJvm.program("java"),
                "-Xmx64m",
                "-XX:+UseSerialGC",
                "-XX:MarkSweepAlwaysCompactCount=1",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                System.getProperty("java.class.path"),
                SmallHeapServer.class.getName(),
                directory.resolve("key").toString())
            .redirectErrorStream(true)
            .start();
    output = process.inputReader(UTF_8);
    plain = new Endpoint("127.0.0.1", (int) answer());
    secured = new Endpoint("127.0.0.1", (int) answer());
  }

  /** Returns the size of the live objects. */
  long heapBytes() throws IOException {
    process.getOutputStream().write('?');
    process.getOutputStream().flush();
    return answer();
  }

  private long answer() throws IOException {
    while (true) {
      String line = Objects.requireNonNull(output.readLine(), "the server has exited");
      if (line.startsWith(ANSWER)) {
        return Long.parseLong(line.substring(ANSWER.length()));
      }
      System.err.println(line);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }

  static void main(String[] arguments) throws IOException {
    Path file = Path.of(arguments[0]);
    KeyMaker.make(file, Samples.A);
    MemberKey key = MemberKey.read(file);
    var keys =
        Map.of(
            Samples.A, key.digest(),
            Samples.B, new KeyDigest("b".repeat(64)),
            Samples.W, new KeyDigest("c".repeat(64)));
    var security = new ClusterSecurity(new TreeMap<>(keys), new TreeMap<>());
    MemberTls tls = MemberTls.of(Samples.A, key, () -> security, (_, _) -> {});
    try (var plain = new RunningServer(new HttpAuthenticator.Plain(new Endpoint("a", 7481)));
        var secured =
            new RunningServer(
                new HttpAuthenticator.Keyed(tls, () -> SecuredSettings.with(security)))) {
      plain.access.become(Samples.primary());
      secured.access.become(Samples.primary());
      System.out.println(ANSWER + plain.address.port());
      System.out.println(ANSWER + secured.address.port());
      while (System.in.read() >= 0) {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        System.out.println(ANSWER + (runtime.totalMemory() - runtime.freeMemory()));
      }
    }
  }
}
