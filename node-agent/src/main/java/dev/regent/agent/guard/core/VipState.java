package dev.regent.agent.guard.core;

/** The state of the VIP on this node (P1). */
public enum VipState {
  /** The VIP is certainly not on this node. */
  ABSENT,
  /** The VIP was requested under the armed token, or is being kept through a pause. */
  WANTED,
  /** The VIP may be on this node, and must be removed. */
  UNWANTED
}
