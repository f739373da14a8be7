package dev.regent.config.trust;

/**
 * The stages in which the cluster's secrets are replaced: the nodes' keys, the passwords of
 * Regent's roles, and the certificate authority. Nodes that are in adjacent stages can log in to
 * each other (Y4).
 */
public enum RotationStage {
  /** Each node replaces its key. */
  KEYS,
  /**
   * The data nodes fetch the new secrets, and trust both the old and the new certificate authority.
   */
  SHARING,
  /**
   * Regent's roles have the new passwords. This stage lasts until the end of the grace period,
   * which gives clients time to trust the new certificate authority.
   */
  PASSWORDS,
  /** Certificates and signatures come from the new authority. */
  CERTIFICATES,
  /** The old authority is no longer trusted. */
  DONE;

  public boolean isBefore(RotationStage other) {
    return compareTo(other) < 0;
  }

  public RotationStage next() {
    return switch (this) {
      case KEYS -> SHARING;
      case SHARING -> PASSWORDS;
      case PASSWORDS -> CERTIFICATES;
      case CERTIFICATES, DONE -> DONE;
    };
  }
}
