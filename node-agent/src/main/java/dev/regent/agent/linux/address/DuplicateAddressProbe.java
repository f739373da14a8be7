package dev.regent.agent.linux.address;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * Checks that no other machine has an address before this machine takes it (P1).
 *
 * <p>It takes 200 ms for any number of addresses. {@link AdvanceProbe} overlaps that time with the
 * promotion.
 *
 * @param free the addresses that may be added
 * @param objection why the first of the remaining addresses must not be added; empty if all are
 *     free
 */
public record DuplicateAddressProbe(List<VirtualAddress> free, Optional<String> objection) {
  private static final Duration LISTEN = Duration.ofMillis(100);
  private static final int PROBES = 2;
  private static final long POLL_NANOS = 2_000_000L;

  public DuplicateAddressProbe {
    free = List.copyOf(free);
  }

  /** Probes the network for those addresses that this machine does not already have. */
  public static DuplicateAddressProbe about(List<VirtualAddress> addresses) {
    Map<VirtualAddress, String> objections = new LinkedHashMap<>();
    List<Question> open = new ArrayList<>();
    for (VirtualAddress address : addresses) {
      try {
        if (!address.isHere()) {
          Question.about(address).ifPresent(open::add);
        }
      } catch (IOException unknown) {
        objections.put(address, unknown(address, unknown));
      }
    }
    try {
      for (int probe = 0; probe < PROBES && !open.isEmpty(); probe++) {
        ask(open, objections);
      }
    } finally {
      open.forEach(Question::close);
    }
    return new DuplicateAddressProbe(
        addresses.stream().filter(address -> !objections.containsKey(address)).toList(),
        objections.values().stream().findFirst());
  }

  private static void ask(List<Question> open, Map<VirtualAddress, String> objections) {
    for (Question question : open) {
      try {
        question.ask();
      } catch (IOException unheard) {
        objections.put(question.address(), unknown(question.address(), unheard));
      }
    }
    long end = System.nanoTime() + LISTEN.toNanos();
    while (System.nanoTime() < end
        && !open.stream().map(Question::address).allMatch(objections::containsKey)) {
      for (Question question : open) {
        question
            .owner()
            .ifPresent(mac ->
                objections.putIfAbsent(
                    question.address(), question.address().text() + " is in use by " + mac));
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private static String unknown(VirtualAddress address, IOException problem) {
    return "cannot check whether %s is in use: %s".formatted(address.text(), problem.getMessage());
  }

  private record Question(VirtualAddress address, Neighbours neighbours, RawSocket socket) {
    private static final int MOST_BYTES = 128;

    /** The most packets that one call reads, so that a flood cannot keep the probe from ending. */
    private static final int MOST_PACKETS = 1024;

    static Optional<Question> about(VirtualAddress address) throws IOException {
      Optional<Neighbours> neighbours = address.neighbours();
      return neighbours.isEmpty()
          ? Optional.empty()
          : Optional.of(new Question(address, neighbours.get(), neighbours.get().open()));
    }

    void ask() throws IOException {
      neighbours.ask(socket);
    }

    /** Returns the address's owner, if a packet that arrived since the last call reveals one. */
    Optional<String> owner() {
      byte[] heard = new byte[MOST_BYTES];
      Optional<String> owner = Optional.empty();
      for (int count = 0; count < MOST_PACKETS && owner.isEmpty(); count++) {
        int length = socket.receive(heard);
        if (length <= 0) {
          break;
        }
        owner = neighbours.owner(heard, length);
      }
      return owner;
    }

    void close() {
      socket.close();
    }
  }
}
