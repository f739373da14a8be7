package dev.regent.agent.trust;

import dev.regent.config.trust.RotationStage;
import dev.regent.config.trust.TrustEntry;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.text.MessageText;
import java.util.Optional;

/**
 * How far a node has come in a rotation.
 *
 * @param offeredKey the new key that the node asks a data node to list
 * @param secrets identifies the newest secrets that a data node has
 * @param stage the stage to which it has applied them
 * @param problem why the node's last step failed
 */
record Progress(
    Optional<KeyDigest> offeredKey, String secrets, RotationStage stage, Optional<String> problem) {
  static final Progress NONE =
      new Progress(Optional.empty(), "", RotationStage.KEYS, Optional.empty());

  Progress {
    problem = problem.map(MessageText::forReaders);
  }

  boolean hasReached(TrustEntry.Rotation rotation) {
    return rotation.secrets().isEmpty()
        || (secrets.equals(rotation.secrets()) && !stage.isBefore(rotation.stage()));
  }
}
