package dev.regent.agent.tool.setup;

import dev.regent.controller.tls.MemberKey;
import dev.regent.controller.tls.MemberTls;
import dev.regent.protocol.Invariants;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The server at which machines join. Each presents a join token, and waits until all have arrived.
 *
 * <p><b>Guarantees.</b> A caller learns nothing without a token that this machine issued, and each
 * token admits one machine. A machine that has disconnected may return with the same token.
 */
final class JoinServer implements AutoCloseable {
  /**
   * The maximum number of connections that have not presented a token yet. Beyond it, the oldest
   * one is closed.
   */
  static final int MAX_STRANGERS = 16;

  private final ServerSocket door;
  private final Invitation invitation;
  private final Consumer<String> say;
  private final BlockingQueue<JoinConnection> arrivals = new LinkedBlockingQueue<>();
  private final Map<JoinToken, JoinConnection> guests = new LinkedHashMap<>();

  private JoinServer(ServerSocket door, Invitation invitation, Consumer<String> say) {
    this.door = door;
    this.invitation = invitation;
    this.say = say;
  }

  /** The join tokens that are accepted, and how long they are valid. */
  record Invitation(List<JoinToken> tokens, Duration lifetime) {
    Invitation {
      Invariants.require(
          lifetime.compareTo(InvitingMachine.LIFETIME) <= 0,
          "a token is valid for at most one hour");
      tokens = List.copyOf(tokens);
    }

    Optional<JoinToken> token(String secret) {
      return tokens.stream().filter(token -> token.isMeantBy(secret)).findFirst();
    }
  }

  /**
   * Starts listening.
   *
   * @param say receives a message for the operator when a machine arrives or leaves
   * @throws SetupRefused if the address cannot be bound
   */
  static JoinServer at(
      InetSocketAddress address, MemberKey own, Invitation invitation, Consumer<String> say)
      throws SetupRefused {
    try {
      ServerSocket door = MemberTls.welcoming(own).createServerSocket();
      door.setReuseAddress(true);
      door.bind(address);
      JoinServer gathering = new JoinServer(door, invitation, say);
      Thread.ofPlatform().daemon().name("join").start(gathering::listen);
      return gathering;
    } catch (IOException taken) {
      throw new SetupRefused(
          ("the others cannot join at port %d: %s; if another invitation is open, finish "
                  + "or stop it first (see ss -ltnp)")
              .formatted(address.getPort(), taken.getMessage()),
          taken);
    }
  }

  private void listen() {
    Deque<Thread> strangers = new ArrayDeque<>();
    while (!door.isClosed()) {
      try {
        Socket socket = door.accept();
        strangers.removeIf(thread -> !thread.isAlive());
        if (strangers.size() == MAX_STRANGERS) {
          // An interrupt closes the socket for which a virtual thread waits.
          Thread oldest = strangers.remove();
          oldest.interrupt();
          oldest.join();
        }
        strangers.add(Thread.startVirtualThread(() -> hear(socket)));
      } catch (IOException closedOrBroken) {
        // The loop ends if the port was closed.
      } catch (InterruptedException stop) {
        return;
      }
    }
  }

  private void hear(Socket socket) {
    try {
      arrivals.add(JoinConnection.greeted(socket, secret -> invitation.token(secret).isPresent()));
    } catch (IOException stranger) {
      close(socket);
    }
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException closed) {
      // The connection is being discarded anyway.
    }
  }

  /**
   * Waits until all invited machines have connected.
   *
   * @param alone the cluster without the invited machines
   * @throws SetupRefused if the join tokens expire first
   */
  ClusterDraft await(ClusterDraft alone) throws SetupRefused, InterruptedException, IOException {
    long end = System.nanoTime() + invitation.lifetime().toNanos();
    while (true) {
      ClusterDraft draft = alone;
      for (JoinConnection guest : guests.values()) {
        draft = draft.with(guest.machine());
      }
      if (guests.size() < invitation.tokens().size()) {
        Optional<JoinConnection> arrived =
            Optional.ofNullable(
                arrivals.poll(Math.max(1, end - System.nanoTime()), TimeUnit.NANOSECONDS));
        receive(arrived.orElseThrow(() -> tooLate(invitation.lifetime())), alone);
      } else if (everybodyIsThere()) {
        door.close();
        return draft;
      }
    }
  }

  private static SetupRefused tooLate(Duration lifetime) {
    return new SetupRefused(
        "not all machines joined within %d minutes, and the tokens have expired; start again"
            .formatted(lifetime.toMinutes()));
  }

  private void receive(JoinConnection guest, ClusterDraft alone) throws IOException {
    JoinToken token = invitation.token(guest.secret()).orElseThrow();
    Optional<JoinConnection> before = Optional.ofNullable(guests.get(token));
    if (before.isPresent()) {
      ClusterMachine holder = before.get().machine();
      if (!holder.key().equals(guest.machine().key()) && before.get().isThere()) {
        refuse(
            guest,
            ("%s has already used this token, which is" + " valid for one machine")
                .formatted(holder.name()));
        return;
      }
      guests.remove(token);
      before.get().close();
    }
    ClusterDraft others = alone;
    for (JoinConnection other : guests.values()) {
      others = others.with(other.machine());
    }
    Optional<String> objection =
        token.role() == guest.machine().role()
            ? others.objection(guest.machine())
            : Optional.of(
                "this token is for a %s node; use the other token"
                    .formatted(token.role().name().toLowerCase(Locale.ROOT)));
    if (objection.isPresent()) {
      refuse(guest, objection.get());
    } else {
      guest.answer(JoinConnection.READY);
      guests.put(token, guest);
      say.accept("%s is there".formatted(guest.machine().name()));
    }
  }

  private void refuse(JoinConnection guest, String why) throws IOException {
    guest.answer(why);
    say.accept("%s cannot join: %s".formatted(guest.machine().name(), why));
    guest.close();
  }

  private boolean everybodyIsThere() throws IOException {
    List<JoinConnection> gone = guests().stream().filter(guest -> !guest.isThere()).toList();
    for (JoinConnection guest : gone) {
      guests.values().remove(guest);
      say.accept("%s disconnected; run the command there again".formatted(guest.machine().name()));
      guest.close();
    }
    return gone.isEmpty();
  }

  List<JoinConnection> guests() {
    return List.copyOf(guests.values());
  }

  @Override
  public void close() throws IOException {
    door.close();
    for (JoinConnection guest : guests.values()) {
      guest.close();
    }
  }
}
