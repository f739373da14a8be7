package dev.regent.simulation.slowmotion;

/** A basic fault. It names the nodes by the roles that they have when it is injected. */
enum Fault {
  PRIMARY_LOST,
  STANDBY_LOST,
  WITNESS_LOST,
  POSTGRES_CRASHED,
  PRIMARY_STANDBY_CUT,
  PRIMARY_WITNESS_CUT,
  STANDBY_WITNESS_CUT
}
