package dev.regent.simulation.search.model;

import dev.regent.protocol.ProfileName;
import dev.regent.protocol.journal.Entry;
import java.util.List;

/**
 * The entries that the ledger commits during a lease search: the primary role is granted to node a,
 * revoked, and granted to node b. The leader proposes each entry as soon as the previous one is
 * committed, unless the entry has a precondition on which the safety of the lease depends. In
 * particular, it does not wait for the old lease to expire. The two holders are therefore kept
 * apart only by the rule that a voter never grants the lease to two tokens at once (V1).
 */
public enum GrantSequence {
  /** The grant to a is revoked, and b gets the next one. */
  FAILOVER {
    @Override
    public List<Entry> entries() {
      return EntrySequence.grantedTo(Participants.A).revoked().granted(Participants.B).entries();
    }
  },
  /**
   * A failover after a's machine was confirmed to be off. Only in this case may the voters grant
   * the lease to b while their grants to a are still valid (V1).
   */
  FENCED {
    @Override
    public List<Entry> entries() {
      return EntrySequence.grantedTo(Participants.A)
          .revoked()
          .fenced()
          .granted(Participants.B)
          .entries();
    }
  },
  /**
   * While a holds the lease, the witness loses its journal and becomes a voter again with a new one
   * (L6, L7, V3). A failover follows.
   */
  REPLACEMENT {
    @Override
    public List<Entry> entries() {
      return EntrySequence.grantedTo(Participants.A)
          .replaced(Participants.W)
          .revoked()
          .granted(Participants.B)
          .entries();
    }
  },
  /** The lease gets longer under a's token (V8), and a failover follows. */
  LONGER {
    @Override
    public List<Entry> entries() {
      return changing(ProfileName.RELAXED);
    }
  },

  /** The lease gets shorter under a's token (V8), and a failover follows. */
  SHORTER {
    @Override
    public List<Entry> entries() {
      return changing(ProfileName.FAST);
    }
  },

  /** Node a is promoted, paused and resumed under a new token (H6), and a failover follows. */
  PAUSE {
    @Override
    public List<Entry> entries() {
      return EntrySequence.grantedTo(Participants.A)
          .promoted()
          .paused()
          .resumedBy(Participants.A)
          .resumed()
          .revoked()
          .granted(Participants.B)
          .entries();
    }
  };

  public abstract List<Entry> entries();

  private static List<Entry> changing(ProfileName profile) {
    return EntrySequence.grantedTo(Participants.A)
        .profile(profile)
        .revoked()
        .granted(Participants.B)
        .entries();
  }
}
