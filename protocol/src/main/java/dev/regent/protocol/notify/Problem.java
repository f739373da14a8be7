package dev.regent.protocol.notify;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.text.Limit;
import java.util.Optional;

/**
 * Identifies a problem for as long as it lasts, while its description may change.
 *
 * @param node empty for a problem of the whole cluster
 * @param critical whether clients fail or data is damaged already
 */
public record Problem(
    @Limit(bytes = Limit.CODE_BYTES) String code, Optional<NodeId> node, boolean critical) {
  public String severity() {
    return critical ? "critical" : "warning";
  }

  public String title() {
    return code + node.map(name -> " on " + name).orElse("");
  }
}
