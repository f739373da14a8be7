package dev.regent.agent.linux.process;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The service manager that started this process, which is notified as sd_notify(3) describes.
 *
 * @param address the address of its socket
 * @param patience its watchdog timeout: it ends this process after this long without a keepalive.
 *     Empty if the watchdog is off.
 */
public record Supervisor(String address, Optional<Duration> patience) {
  private static final String SOCKET = "NOTIFY_SOCKET";
  private static final String WATCHDOG = "WATCHDOG_USEC";

  /**
   * The environment variables that describe the service manager. They must not be passed to child
   * processes that outlive this one. PostgreSQL also uses sd_notify(3), and would send its own
   * notifications to the daemon's service manager.
   */
  public static final Set<String> VARIABLES = Set.of(SOCKET, WATCHDOG, "WATCHDOG_PID");

  /** Returns the service manager, or empty if none expects notifications. */
  public static Optional<Supervisor> of(Map<String, String> environment) {
    Optional<Duration> patience =
        Optional.ofNullable(environment.get(WATCHDOG))
            .filter(micros -> micros.matches("[1-9][0-9]{0,17}"))
            .map(micros -> Duration.ofNanos(Long.parseLong(micros) * 1000));
    return Optional.ofNullable(environment.get(SOCKET))
        .filter(address -> !address.isEmpty())
        .map(address -> new Supervisor(address, patience));
  }

  /** Reports that the start is complete, and returns whether the message could be sent. */
  public boolean ready() {
    return say("READY=1");
  }

  /** Sends a watchdog keepalive. A failure is ignored, because another keepalive will follow. */
  public void alive() {
    boolean _ = say("WATCHDOG=1");
  }

  private boolean say(String state) {
    // An abstract socket name begins with a zero byte, which the environment writes as "@".
    String name = address.startsWith("@") ? '\0' + address.substring(1) : address;
    return Libc.send(bytes(name), bytes(state));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
