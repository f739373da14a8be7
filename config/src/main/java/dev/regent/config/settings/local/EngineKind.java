package dev.regent.config.settings.local;

/** Which database server a node manages. */
public enum EngineKind {
  POSTGRESQL,
  OPENGAUSS
}
