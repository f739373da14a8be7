package dev.regent.controller;

import java.util.List;
import java.util.Random;

/** Damages valid input in ways that follow from a seed. Each character stands for one byte. */
public final class Damage {
  public static final long SEED = Long.getLong("regent.seed", 1);

  private static final List<String> FRAGMENTS =
      List.of(
          "\r\n", "\n", "\r", " ", ":", "%", "\0", "\u00f0", "\u00ff", "-1", "0", "/", "\"", "{");

  private final Random random = new Random(SEED);

  public String of(List<String> samples) {
    StringBuilder text = new StringBuilder(pick(samples));
    for (int edits = random.nextInt(1, 4); edits > 0; edits--) {
      int from = random.nextInt(text.length() + 1);
      int to = Math.min(text.length(), from + random.nextInt(12));
      switch (random.nextInt(5)) {
        case 0 -> text.delete(from, to);
        case 1 -> text.insert(from, pick(FRAGMENTS));
        case 2 -> text.insert(from, text.substring(from, to).repeat(1 << random.nextInt(13)));
        case 3 -> text.insert(from, pick(samples));
        default -> text.replace(from, from + 1, Character.toString(random.nextInt(256)));
      }
    }
    return text.toString();
  }

  private String pick(List<String> from) {
    return from.get(random.nextInt(from.size()));
  }
}
