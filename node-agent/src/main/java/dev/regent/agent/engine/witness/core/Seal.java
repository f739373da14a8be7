package dev.regent.agent.engine.witness.core;

import dev.regent.protocol.Revision;
import dev.regent.protocol.Token;

/** The revision below which a store refuses every fencing token (N3). It never decreases. */
public record Seal(Revision revision) {
  public static final Seal NONE = new Seal(Revision.NONE);

  public boolean admits(Token token) {
    return !revision.isAbove(token.revision());
  }

  public Seal raisedTo(Revision next) {
    return next.isAbove(revision) ? new Seal(next) : this;
  }
}
