package dev.regent.agent.engine.witness.core;

import dev.regent.protocol.Revision;
import dev.regent.protocol.Token;

/**
 * The revision below which the witness's WAL store refuses every fencing token, so that an old
 * primary cannot add WAL (N3). It never decreases.
 */
public record Seal(Revision revision) {
  public static final Seal NONE = new Seal(Revision.NONE);

  public boolean admits(Token token) {
    return !revision.isAbove(token.revision());
  }

  public Seal raisedTo(Revision next) {
    return next.isAbove(revision) ? new Seal(next) : this;
  }
}
