package dev.regent.agent.linux.address.clients.core;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a data node knows about the clients of an address that another node holds (E2).
 *
 * <p>The holder regularly begins a new generation of its list. It sends all open connections under
 * that generation's number, and then each new connection. The two newest generations are kept, so
 * closed connections are forgotten without a message, and nothing is missing if one message is lost
 * or the holder dies in the middle of a generation.
 *
 * @param generations the older one comes first
 */
public record KnownClients(int addressBytes, List<Generation> generations) {
  /**
   * The most connections in one generation. A generation begins with at most {@link
   * Connections#MOST} open connections, and this limit leaves room for those that are opened
   * afterward.
   */
  public static final int MOST_IN_GENERATION = Connections.MOST + 10_000;

  private static final int GENERATIONS = 2;

  public KnownClients {
    generations = List.copyOf(generations);
  }

  /**
   * The parts of the list that arrived under one generation number, and their total number of
   * connections.
   */
  public record Generation(long number, List<Connections> parts, int size) {
    private Generation with(Connections part) {
      Connections kept = part.slice(0, MOST_IN_GENERATION - size);
      return kept.size() == 0
          ? this
          : new Generation(
              number, Stream.concat(parts.stream(), Stream.of(kept)).toList(), size + kept.size());
    }
  }

  public static KnownClients none(int addressBytes) {
    return new KnownClients(addressBytes, List.of());
  }

  /** Adds the content of a message. An unknown number begins a generation. */
  public KnownClients with(long number, Connections part) {
    List<Generation> next = new ArrayList<>(generations);
    if (next.stream().noneMatch(one -> one.number() == number)) {
      next.add(new Generation(number, List.of(), 0));
    }
    next.replaceAll(one -> one.number() == number ? one.with(part) : one);
    return new KnownClients(
        addressBytes, next.subList(Math.max(0, next.size() - GENERATIONS), next.size()));
  }

  public Connections of(Generation generation) {
    return Connections.join(addressBytes, generation.parts());
  }

  /** Returns each known connection once. */
  public Connections all() {
    return Connections.join(addressBytes, generations.stream().map(this::of).toList()).distinct();
  }
}
