package dev.regent.agent.setup;

import dev.regent.controller.tls.MemberKey;
import dev.regent.controller.tls.MemberTls;
import dev.regent.protocol.Invariants;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Where machines come to join: each shows a token, and waits until all are there.
 *
 * <p><b>Guarantees.</b> Nobody learns anything without a token that this machine made, and each
 * token is worth one machine. A machine that went away may come again with the same one.
 */
final class JoinServer implements AutoCloseable {
  /** At once, while they say who they are: whoever knocks without end takes no more than this. */
  private static final int MOST_AT_THE_DOOR = 16;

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

  /** Who may come, and for how long. */
  record Invitation(List<JoinToken> tokens, Duration lifetime) {
    Invitation {
      Invariants.require(
          lifetime.compareTo(InvitingMachine.LIFETIME) <= 0,
          "a token is valid for at most one hour");
      tokens = List.copyOf(tokens);
    }

    Optional<JoinToken> token(JoinConnection guest) {
      return tokens.stream().filter(token -> token.isMeantBy(guest.secret())).findFirst();
    }
  }

  /**
   * Begins to listen.
   *
   * @param say takes a line for people when somebody came or went
   * @throws SetupRefused when nobody can listen there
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
    Semaphore room = new Semaphore(MOST_AT_THE_DOOR);
    while (!door.isClosed()) {
      try {
        room.acquire();
        Socket socket = door.accept();
        Thread.startVirtualThread(() -> {
          hear(socket);
          room.release();
        });
      } catch (IOException closedOrBroken) {
        room.release();
      } catch (InterruptedException stop) {
        return;
      }
    }
  }

  private void hear(Socket socket) {
    try {
      JoinConnection guest = JoinConnection.greeted(socket);
      if (invitation.token(guest).isPresent()) {
        arrivals.add(guest);
      } else {
        guest.answer("this token is not one of those that the first machine shows now");
        guest.close();
      }
    } catch (IOException stranger) {
      close(socket);
    }
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException closed) {
      // Nobody is there any more.
    }
  }

  /**
   * Waits until all are there.
   *
   * @param alone the cell of the first machine
   * @throws SetupRefused when the tokens have had their time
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
    JoinToken token = invitation.token(guest).orElseThrow();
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
