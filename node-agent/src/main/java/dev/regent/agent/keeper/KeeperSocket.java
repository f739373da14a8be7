package dev.regent.agent.keeper;

import dev.regent.protocol.Endpoint;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Round;
import dev.regent.protocol.permit.Permit;
import dev.regent.protocol.permit.PermitKey;
import dev.regent.protocol.permit.PermitStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The UDP socket of one {@link Keeper}. The guard in the same process also sends its own lease
 * renewals (rounds) through it. No method waits, and only one thread may use the socket at a time.
 */
public final class KeeperSocket implements AutoCloseable {
  /**
   * The most datagrams that one call handles, so that a flood cannot keep a guard from checking its
   * deadline.
   */
  private static final int BATCH = 64;

  private final DatagramChannel channel;
  private final Keeper keeper;
  private final Supplier<MonotonicTime> clock;
  private final Datagrams datagrams = new Datagrams();
  private final ByteBuffer buffer = ByteBuffer.allocate(Datagrams.BYTES + 1);
  private List<Permit> asked = List.of();

  private KeeperSocket(DatagramChannel channel, Keeper keeper, Supplier<MonotonicTime> clock) {
    this.channel = channel;
    this.keeper = keeper;
    this.clock = clock;
    // The first signature loads many classes, which should not delay a renewal.
    var _ = datagrams.signed(Datagrams.Kind.ACK, new PermitKey(0, 0, 0), new Round(0));
  }

  /** Listens at an endpoint whose host is an IP address. */
  public static KeeperSocket open(
      Endpoint endpoint, PermitStore store, Supplier<MonotonicTime> clock) throws IOException {
    DatagramChannel channel = DatagramChannel.open();
    try {
      channel.bind(address(endpoint)).configureBlocking(false);
    } catch (IOException | IllegalArgumentException failed) {
      channel.close();
      throw new IOException(
          "cannot listen on UDP %s: %s".formatted(endpoint, failed.getMessage()), failed);
    }
    return new KeeperSocket(channel, new Keeper(store), clock);
  }

  /** Has the selector report arriving datagrams, with this socket as the attachment. */
  public void register(Selector selector) throws IOException {
    channel.register(selector, SelectionKey.OP_READ, this);
  }

  /** Asks the keeper of each permit to extend its voter's lease grant. */
  public void send(Round round, List<Permit> permits) {
    asked = permits;
    for (Permit permit : permits) {
      try {
        send(
            datagrams.signed(Datagrams.Kind.REQUEST, permit.key(), round),
            address(permit.keeper()));
      } catch (IllegalArgumentException unusableAddress) {
        // The keeper with this address gets no request and so never answers. The daemon reports
        // that as the warning no-datagrams.
      }
    }
  }

  /**
   * Answers the requests that have arrived, and passes on the acknowledgments of this guard's own
   * rounds.
   */
  public void receive(BiConsumer<PermitKey, Round> acknowledged) throws IOException {
    for (int count = 0; count < BATCH; count++) {
      SocketAddress sender = channel.receive(buffer.clear());
      if (sender == null) {
        return;
      }
      byte[] datagram = Arrays.copyOf(buffer.array(), buffer.position());
      keeper.key().ifPresent(key -> answer(datagram, key, sender));
      for (Permit permit : asked) {
        datagrams
            .verified(datagram, Datagrams.Kind.ACK, permit.key())
            .ifPresent(round -> acknowledged.accept(permit.key(), round));
      }
    }
  }

  private void answer(byte[] datagram, PermitKey key, SocketAddress sender) {
    datagrams
        .verified(datagram, Datagrams.Kind.REQUEST, key)
        .filter(round -> keeper.extend(key, round, clock.get()))
        .ifPresent(round -> send(datagrams.signed(Datagrams.Kind.ACK, key, round), sender));
  }

  private void send(byte[] datagram, SocketAddress to) {
    try {
      channel.send(ByteBuffer.wrap(datagram), to);
    } catch (IOException unreachable) {
      // A local firewall or a missing route loses the datagram, as the network may.
    }
  }

  private static InetSocketAddress address(Endpoint endpoint) {
    return new InetSocketAddress(InetAddress.ofLiteral(endpoint.host()), endpoint.port());
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
