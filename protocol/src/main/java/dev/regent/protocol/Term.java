package dev.regent.protocol;

/**
 * The ballot number of a ledger leader (L1). At most one candidate wins each term. Term zero is
 * that of the ledger's first entry, before any election.
 */
public record Term(long number) implements Comparable<Term> {
  public static final Term ZERO = new Term(0);

  public Term {
    Invariants.require(number >= 0, "term >= 0");
  }

  public Term next() {
    return new Term(number + 1);
  }

  @Override
  public int compareTo(Term other) {
    return Long.compare(number, other.number);
  }

  public boolean isAbove(Term other) {
    return number > other.number;
  }

  @Override
  public String toString() {
    return Long.toString(number);
  }
}
