package dev.regent.config.settings;

/** The purpose of a node. */
public enum NodeRole {
  /** The node runs PostgreSQL, and normally votes. */
  DATA,
  /** The node votes, and runs no PostgreSQL. */
  WITNESS
}
