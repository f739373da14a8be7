package dev.regent.controller.http.health;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.notify.Problem;
import java.util.Optional;

/** A problem that notifications and {@code regent check} report. */
public record AlertView(String code, Optional<String> node, String severity, String message) {
  public static final String NO_PRIMARY = "no-primary";
  private static final String CRITICAL = "critical";

  public static AlertView of(String code, String message) {
    return new AlertView(code, Optional.empty(), "warning", message);
  }

  public static AlertView on(String node, String code, String message) {
    return new AlertView(code, Optional.of(node), "warning", node + ": " + message);
  }

  public static AlertView noQuorum(NodeId self, String reason) {
    return on(self.name(), "no-quorum", "no quorum: " + reason).critical();
  }

  public AlertView critical() {
    return new AlertView(code, node, CRITICAL, message);
  }

  public Problem problem() {
    return new Problem(code, node.map(NodeId::new), severity.equals(CRITICAL));
  }
}
