package dev.regent.agent.service.trust.secrets;

import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.config.trust.RotationStage;
import dev.regent.protocol.text.Secrets;
import java.util.Optional;

/**
 * The secrets that all data nodes share.
 *
 * @param authority the certificate authority's key and certificate in PEM, if the cluster has an
 *     authority
 */
public record SharedSecrets(RolePasswords passwords, Optional<String> authority) {
  /**
   * The secrets before and after a rotation, which replaces the passwords first and the certificate
   * authority later.
   */
  public record Change(SharedSecrets before, SharedSecrets after) {
    SharedSecrets at(RotationStage stage) {
      return new SharedSecrets(
          (stage.isBefore(RotationStage.PASSWORDS) ? before : after).passwords(),
          (stage.isBefore(RotationStage.CERTIFICATES) ? before : after).authority());
    }
  }

  @Override
  public String toString() {
    return Secrets.HIDDEN;
  }
}
