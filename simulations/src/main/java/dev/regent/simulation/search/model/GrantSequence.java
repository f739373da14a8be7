package dev.regent.simulation.search.model;

import dev.regent.protocol.ProfileName;
import dev.regent.protocol.journal.Entry;
import java.util.List;

/**
 * What the ledger agrees on while leases are searched: a grant to a, its end, and a grant to b. A
 * leader proposes the next entry as soon as the one before is committed; it waits for nothing that
 * the lease does not rest on, so that V1 has to hold by itself.
 */
public enum GrantSequence {
  /** Granted, revoked, granted to the other. */
  FAILOVER {
    @Override
    public List<Entry> entries() {
      return EntrySequence.grantedTo(Participants.A).revoked().granted(Participants.B).entries();
    }
  },
  /** The same after a's machine was confirmed off: V1's exception. */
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
  /** The witness loses its journal and is replaced under a's lease (L6, L7, V3). */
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
  /** The lease gets longer under a's token (V8), then as in a failover. */
  LONGER {
    @Override
    public List<Entry> entries() {
      return changing(ProfileName.RELAXED);
    }
  },

  /** The lease gets shorter under a's token (V8), then as in a failover. */
  SHORTER {
    @Override
    public List<Entry> entries() {
      return changing(ProfileName.FAST);
    }
  },

  /** Promoted, paused, resumed under a token of its own (H6), then as in a failover. */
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
