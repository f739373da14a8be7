package dev.regent.agent.setup;

import dev.regent.agent.postgres.layout.RolePasswords;
import dev.regent.config.settings.NodeRole;
import dev.regent.controller.tls.Authority;
import dev.regent.controller.tls.MemberKey;
import dev.regent.protocol.DatabaseName;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The machine that sets a cell up: it gathers a second data machine and a witness, and gives each
 * what it needs.
 *
 * <p><b>Guarantees.</b> Either all three have their files, or none has and each says why.
 *
 * @param say takes lines for people
 */
public record FirstMachine(
    OwnMachine own,
    SetupFiles files,
    DatabaseName database,
    Optional<String> vip,
    Consumer<String> say) {
  /** Where machines join: later commands are taken there. */
  public static final int PORT = 7481;

  private static final int PASSWORD_BYTES = 24;

  /**
   * Runs until all are set up; the services are to be started then.
   *
   * @param address by which the others reach this machine
   * @param show takes the tokens, for a person alone
   * @throws SetupRefused when it comes to nothing; nothing is left of it
   */
  public void run(InetAddress address, Consumer<List<JoinToken>> show)
      throws SetupRefused, IOException, InterruptedException {
    files.requireNew();
    SetupFiles.Server server = own.server(database);
    ClusterMachine self = own.describe(NodeRole.DATA, address, files.state());
    SecureRandom random = new SecureRandom();
    List<JoinToken> tokens =
        Stream.of(NodeRole.DATA, NodeRole.WITNESS)
            .map(role -> JoinToken.make(role, self.key(), random))
            .toList();
    MemberKey key = MemberKey.read(files.state().resolve(MemberKey.FILE));
    try (JoinServer gathering =
        JoinServer.at(
            new InetSocketAddress(address, PORT),
            key,
            new JoinServer.Invitation(tokens, InvitingMachine.LIFETIME),
            say)) {
      show.accept(tokens);
      ClusterDraft cell = gathering.await(new ClusterDraft(database, vip, List.of(self)));
      var passwords = new RolePasswords(password(random), password(random), password(random));
      Authority authority = Authority.make(files.state());
      Offer offer =
          new Offer(
              database,
              SharedFileName.CLUSTER.toOffered(cell.text()),
              Optional.of(passwords),
              Optional.of(authority),
              false);
      prepare(gathering.guests(), offer, server);
    }
  }

  private static String password(SecureRandom random) {
    byte[] bytes = new byte[PASSWORD_BYTES];
    random.nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  private void prepare(List<JoinConnection> guests, Offer offer, SetupFiles.Server server)
      throws SetupRefused, IOException {
    Optional<String> problem = problem(guests, offer, server);
    if (problem.isPresent()) {
      files.undo();
      for (JoinConnection guest : guests) {
        tryToEnd(guest, problem.get());
      }
      throw new SetupRefused(problem.get());
    }
    guests.forEach(this::start);
  }

  private void start(JoinConnection guest) {
    try {
      guest.start();
    } catch (IOException gone) {
      say.accept(
          ("%s disconnected at the last moment; the others start"
                      + " without it. Write its files by hand:")
                  .formatted(guest.machine().name())
              + " docs/installation.md");
    }
  }

  /** What keeps the first of them from starting. */
  private Optional<String> problem(
      List<JoinConnection> guests, Offer offer, SetupFiles.Server server) throws IOException {
    for (JoinConnection guest : guests) {
      String problem = answer(guest, offer);
      if (!problem.equals(JoinConnection.READY)) {
        return Optional.of("on %s: %s".formatted(guest.machine().name(), problem));
      }
    }
    List<String> problems = files.write(own.name(), offer, Optional.of(server));
    return problems.isEmpty()
        ? Optional.empty()
        : Optional.of("on %s: %s".formatted(own.name(), String.join("\n", problems)));
  }

  /** A witness is told no secret. */
  static String answer(JoinConnection guest, Offer offer) {
    boolean isWitness = guest.machine().role() == NodeRole.WITNESS;
    try {
      return guest.prepare(isWitness ? offer.forWitness() : offer);
    } catch (IOException gone) {
      return "it disconnected; run the command there again too";
    }
  }

  private static void tryToEnd(JoinConnection guest, String why) {
    try {
      guest.end(why);
    } catch (IOException gone) {
      // It takes its files back by itself.
    }
  }
}
