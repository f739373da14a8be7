package dev.regent.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * Gives a parser damaged copies of valid input, which follow from {@code -Dregent.seed}. The parser
 * may refuse one only with an {@link IOException}, and must allocate no more than its budget.
 */
public final class HostileInput {
  private static final long SEED = Long.getLong("regent.seed", 1);
  private static final int ROUNDS = 1000;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private HostileInput() {}

  /** Parses input, and checks the result. */
  public interface Parser {
    void parse(byte[] input) throws IOException;
  }

  public static void check(List<byte[]> samples, long budgetBytes, Parser parser)
      throws IOException {
    for (byte[] sample : samples) {
      parser.parse(sample);
    }
    Random random = new Random(SEED);
    for (int round = 0; round < ROUNDS; round++) {
      byte[] input = samples.get(random.nextInt(samples.size()));
      for (int edits = random.nextInt(1, 4); edits > 0; edits--) {
        input = damaged(input, random);
      }
      try {
        assertWithin(budgetBytes, input, parser);
      } catch (RuntimeException | AssertionError failed) {
        throw new AssertionError("seed %d, round %d".formatted(SEED, round), failed);
      }
    }
  }

  /** A second run counts if the first is over the budget, because the first may load classes. */
  public static void assertWithin(long budgetBytes, byte[] input, Parser parser) {
    if (allocated(input, parser) > budgetBytes) {
      assertThat(allocated(input, parser)).as("allocated bytes").isLessThanOrEqualTo(budgetBytes);
    }
  }

  private static long allocated(byte[] input, Parser parser) {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    try {
      parser.parse(input);
    } catch (IOException refused) {
      // That is a proper answer to damaged input.
    }
    return THREADS.getCurrentThreadAllocatedBytes() - before;
  }

  private static byte[] damaged(byte[] input, Random random) {
    int from = random.nextInt(input.length + 1);
    int to = Math.min(input.length, from + random.nextInt(1, 9));
    byte[] part = Arrays.copyOfRange(input, from, to);
    int copies = 1;
    switch (random.nextInt(6)) {
      case 0 -> copies = 0;
      case 1 -> copies = 2 << random.nextInt(12);
      case 2 -> random.nextBytes(part);
      case 3 -> Arrays.fill(part, (byte) (0x7f * random.nextInt(3) + random.nextInt(2)));
      case 4 -> part = Arrays.copyOf(part, part.length / 2);
      default -> {
        return Arrays.copyOf(input, from);
      }
    }
    ByteArrayOutputStream result = new ByteArrayOutputStream();
    result.write(input, 0, from);
    for (; copies > 0; copies--) {
      result.writeBytes(part);
    }
    result.write(input, to, input.length - to);
    return result.toByteArray();
  }
}
