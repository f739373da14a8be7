package dev.regent.protocol;

import java.util.Optional;

/** Identifies a ledger entry by the pair (term, index), which is ordered by term first (L2). */
public record Revision(Term term, long index) implements Comparable<Revision> {
  /** A revision that precedes every entry. */
  public static final Revision NONE = new Revision(Term.ZERO, 0);

  public Revision {
    Invariants.require(index >= 0, "index >= 0");
  }

  /** Parses {@code term.index}, and returns nothing for text of any other form. */
  public static Optional<Revision> parse(String text) {
    int dot = text.indexOf('.');
    return text.matches("[0-9]{1,18}\\.[0-9]{1,18}")
        ? Optional.of(
            new Revision(
                new Term(Long.parseLong(text.substring(0, dot))),
                Long.parseLong(text.substring(dot + 1))))
        : Optional.empty();
  }

  /** Returns the revision of the next entry, if the leader of term {@code leading} proposes it. */
  public Revision nextIn(Term leading) {
    return new Revision(leading, index + 1);
  }

  @Override
  public int compareTo(Revision other) {
    int byTerm = term.compareTo(other.term);
    return byTerm == 0 ? Long.compare(index, other.index) : byTerm;
  }

  public boolean isAbove(Revision other) {
    return compareTo(other) > 0;
  }

  @Override
  public String toString() {
    return term + "." + index;
  }
}
