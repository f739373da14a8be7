package dev.regent.config.load;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Bounds the stack, memory and time that the HOCON parser can need for a file and all that it
 * includes. When a limit is exceeded, the method that counts it throws a {@link Refusal} that names
 * the limit.
 */
final class HoconLimits {
  private static final int MAX_DEPTH = 32;
  private static final int MAX_KEYS = 10_000;
  private static final int MAX_KEY_LENGTH = 1_000;
  private static final int MAX_FILES = 100;
  private static final int MAX_APPENDS = 100;
  private static final int MAX_SUBSTITUTIONS = 500;
  private static final double MAX_EXPANDED_LENGTH = 16 << 20;

  /**
   * The largest factor by which one substitution can lengthen the text, on average. The worst case
   * is a chain of values that each use the previous value three times, so that every three
   * substitutions triple the length.
   */
  private static final double GROWTH = Math.cbrt(3);

  private final Set<String> keyNames = new HashSet<>();
  private final List<String> references = new ArrayList<>();
  private int keys;
  private int files;
  private int appends;
  private long length;

  void file(SourceLine place) {
    require(++files <= MAX_FILES, place, "more than %d files are included", MAX_FILES);
  }

  /** Counts the text of a file without its comments. */
  void text(int characters, SourceLine place) {
    length += characters;
    require(length <= 2L * TextFile.MAX_BYTES, place, "the files hold more than %d MB", 2);
  }

  void depth(int depth, SourceLine place) {
    require(depth <= MAX_DEPTH, place, "values are nested more than %d levels deep", MAX_DEPTH);
  }

  void keyLength(int characters, SourceLine place) {
    require(
        characters <= MAX_KEY_LENGTH, place, "a key has more than %d characters", MAX_KEY_LENGTH);
  }

  void key(List<String> names, SourceLine place) {
    keyNames.addAll(names);
    require(++keys <= MAX_KEYS, place, "there are more than %d keys", MAX_KEYS);
  }

  /**
   * Counts one {@code +=}. The parser's time grows with the cube of the number of appends to one
   * list.
   */
  void append(SourceLine place) {
    require(++appends <= MAX_APPENDS, place, "+= is used more than %d times", MAX_APPENDS);
  }

  void reference(String path, SourceLine place) {
    references.add(path.split("\\.", 2)[0]);
    require(
        references.size() <= MAX_SUBSTITUTIONS,
        place,
        "there are more than %d substitutions",
        MAX_SUBSTITUTIONS);
  }

  /**
   * Limits the substitutions that refer to the configuration's own keys, because they can make the
   * text grow exponentially. Substitutions of environment variables cannot, and are not counted
   * here.
   */
  void beforeResolving(SourceLine place) {
    int most = (int) (Math.log(MAX_EXPANDED_LENGTH / Math.max(1, length)) / Math.log(GROWTH));
    require(
        references.stream().filter(keyNames::contains).count() <= most,
        place,
        "for its size, the configuration refers to its own keys with ${...} more than %d times",
        most);
  }

  private static void require(boolean holds, SourceLine place, String excess, int limit) {
    if (!holds) {
      throw new Refusal(
          place, excess.replace("%d", Integer.toString(limit)) + ", which is the limit");
    }
  }
}
