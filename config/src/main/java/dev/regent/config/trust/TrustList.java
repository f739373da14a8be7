package dev.regent.config.trust;

import dev.regent.protocol.Invariants;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The changes that commands have made to a secured cluster's nodes, keys, tokens and client names
 * (K4).
 *
 * <p>Two lists merge to the same result in either order, and merging an older list changes nothing.
 * The list therefore needs no majority, and a replay cannot undo a revocation.
 *
 * @param lines by the ID of their entry
 */
public record TrustList(SortedMap<String, Line> lines) {
  public static final TrustList EMPTY = new TrustList(new TreeMap<>());

  /**
   * The size limit of the list's text, which leaves room for about 10,000 tokens and revocations.
   */
  public static final int MAX_CHARACTERS = 1 << 20;

  private static final String HEADER = "regent-trust-list 1\n";
  private static final String FOOTER = "end\n";
  private static final Comparator<Line> BY_NUMBER =
      Comparator.comparingLong(Line::number).thenComparing(Line::text);

  /**
   * Decides which of two lines with the same ID wins. Rotations are compared by their number and
   * stage first, so that a rotation never goes back, even if a node that was cut off has written
   * its entry later.
   */
  private static final Comparator<Line> PRECEDENCE =
      Comparator.comparingLong(
              (Line line) -> line.entry() instanceof TrustEntry.Rotation one ? one.number() : 0)
          .thenComparing(line ->
              line.entry() instanceof TrustEntry.Rotation one ? one.stage() : RotationStage.KEYS)
          .thenComparing(BY_NUMBER);

  /**
   * An entry with its sequence number, which is higher than every number that the writing node had
   * seen.
   */
  public record Line(long number, TrustEntry entry) {
    String text() {
      return number + " " + String.join(" ", entry.words()) + "\n";
    }
  }

  public TrustList {
    lines = Collections.unmodifiableSortedMap(new TreeMap<>(lines));
  }

  /**
   * Returns the number of the next change, which is above all numbers in this list and at least the
   * time in milliseconds. The clock therefore decides only the order of concurrent changes.
   */
  public long nextNumber(Instant now) {
    return lines.values().stream()
        .mapToLong(line -> line.number() + 1)
        .reduce(now.toEpochMilli(), Math::max);
  }

  public TrustList with(List<? extends TrustEntry> entries, Instant now) {
    long number = nextNumber(now);
    return merge(entries.stream().map(entry -> new Line(number, entry)));
  }

  public TrustList merge(TrustList other) {
    return merge(other.lines.values().stream());
  }

  private TrustList merge(Stream<Line> others) {
    SortedMap<String, Line> all = new TreeMap<>(lines);
    others.forEach(line -> all.merge(line.entry().id(), line, BinaryOperator.maxBy(PRECEDENCE)));
    return new TrustList(all);
  }

  /** Returns whether the other list would add nothing to this one. */
  public boolean includes(TrustList other) {
    return merge(other).equals(this);
  }

  /** Returns the entries of one kind, the oldest first. */
  public <T extends TrustEntry> List<T> all(Class<T> kind) {
    return lines.values().stream()
        .filter(line -> kind.isInstance(line.entry()))
        .sorted(BY_NUMBER)
        .map(line -> kind.cast(line.entry()))
        .toList();
  }

  public Optional<TrustEntry.Rotation> rotation() {
    return all(TrustEntry.Rotation.class).stream().findFirst();
  }

  public Optional<TrustEntry.Keys> keys(NodeId node) {
    return all(TrustEntry.Keys.class).stream().filter(one -> one.node().equals(node)).findFirst();
  }

  public Optional<TrustEntry.Machine> machine(NodeId node) {
    return all(TrustEntry.Machine.class).stream()
        .filter(one -> one.node().id().equals(node))
        .findFirst();
  }

  public boolean isRevoked(KeyDigest digest) {
    return has(new TrustEntry.Revocation(digest));
  }

  public boolean isRemoved(NodeId node) {
    return has(new TrustEntry.Removal(node, true));
  }

  public boolean has(TrustEntry entry) {
    return Optional.ofNullable(lines.get(entry.id()))
        .filter(line -> line.entry().equals(entry))
        .isPresent();
  }

  /** Returns the part that a machine may read even after its key has been revoked. */
  public TrustList aboutNodes() {
    return EMPTY.merge(lines.values().stream().filter(line -> isAboutNodes(line.entry())));
  }

  private static boolean isAboutNodes(TrustEntry entry) {
    return switch (entry) {
      case TrustEntry.Machine _,
          TrustEntry.Keys _,
          TrustEntry.Removal _,
          TrustEntry.Revocation _,
          TrustEntry.Endorsement _ ->
          true;
      case TrustEntry.Credential _,
          TrustEntry.Rotation _,
          TrustEntry.ClientName _,
          TrustEntry.Unknown _ ->
          false;
    };
  }

  /** Returns the form that is stored and signed. */
  public String text() {
    return lines.values().stream().map(Line::text).collect(Collectors.joining("", HEADER, FOOTER));
  }

  /** Returns the list with this {@link #text}, or nothing if the text is damaged or incomplete. */
  public static Optional<TrustList> parse(String text) {
    try {
      TrustList list =
          EMPTY.merge(
              text.substring(HEADER.length(), text.length() - FOOTER.length())
                  .lines()
                  .map(line -> List.of(line.split(" ", -1)))
                  .map(words ->
                      new Line(
                          Long.parseLong(words.getFirst()),
                          TrustEntry.of(words.subList(1, words.size())))));
      return Optional.of(list).filter(read -> read.text().equals(text));
    } catch (IllegalArgumentException
        | IndexOutOfBoundsException
        | NoSuchElementException
        | DateTimeException
        | Invariants.InvariantViolation malformed) {
      return Optional.empty();
    }
  }
}
