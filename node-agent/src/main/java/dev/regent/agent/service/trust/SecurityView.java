package dev.regent.agent.service.trust;

import dev.regent.config.trust.RotationStage;
import java.util.List;
import java.util.Optional;

/**
 * A data node's answer to a request about keys, tokens or a rotation.
 *
 * @param unreachable the nodes that get the trust list when they return
 * @param behind the running nodes that do not have this node's trust list
 * @param nodes absent in the answer of release 0.4.0
 */
public record SecurityView(
    List<String> unreachable,
    List<String> behind,
    List<Tokens.View> tokens,
    Optional<Rotation> rotation,
    Optional<List<NodeKeys.View>> nodes) {
  /**
   * The latest rotation.
   *
   * @param graceEnds present while the rotation waits for clients to trust the new authority
   * @param keysOnly whether the passwords and the authority stay as they are
   * @param waitingFor empty when all running nodes have completed the stage
   * @param keepingSessions the data nodes whose release does not end sessions with old passwords
   */
  public record Rotation(
      long number,
      RotationStage stage,
      Optional<String> graceEnds,
      boolean keysOnly,
      List<String> waitingFor,
      Optional<List<String>> keepingSessions) {}
}
