package dev.regent.config.settings;

/** Which database server a node manages. */
public enum EngineKind {
  POSTGRESQL,
  OPENGAUSS
}
