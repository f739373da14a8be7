package dev.regent.agent.setup;

import dev.regent.agent.process.Failure;
import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.NodeRole;
import dev.regent.controller.tls.Authority;
import dev.regent.controller.tls.MemberKey;
import dev.regent.protocol.DatabaseName;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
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
    MachineDefaults own,
    SetupFiles files,
    DatabaseName database,
    Optional<String> vip,
    Consumer<String> say) {
  /** Where machines join: later commands are taken there. */
  public static final int PORT = 7481;

  /**
   * Checks that this machine is new, and describes its PostgreSQL.
   *
   * @throws SetupRefused naming what is here already
   */
  public SetupFiles.Server server() throws SetupRefused, IOException {
    files.requireNew();
    return own.server(database);
  }

  /**
   * Runs until all are set up; the services are to be started then.
   *
   * @param address by which the others reach this machine
   * @param show takes the tokens, for a person alone
   * @throws SetupRefused when it comes to nothing; nothing is left of it
   */
  public void run(InetAddress address, Origin origin, Consumer<List<JoinToken>> show)
      throws SetupRefused, IOException, InterruptedException {
    SetupFiles.Server server = server();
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
      Authority authority = Authority.make(files.state());
      Offer offer =
          new Offer(
              database,
              SharedFileName.CLUSTER.toOffered(cell.text()),
              Optional.of(origin.passwords()),
              Optional.of(authority),
              false);
      prepare(gathering.guests(), offer, server, origin);
    }
  }

  private void prepare(
      List<JoinConnection> guests, Offer offer, SetupFiles.Server server, Origin origin)
      throws SetupRefused, IOException {
    Optional<String> problem = problem(guests, offer, server).or(() -> install(origin));
    if (problem.isPresent()) {
      files.undo();
      for (JoinConnection guest : guests) {
        tryToEnd(guest, problem.get());
      }
      throw new SetupRefused(problem.get());
    }
    guests.forEach(this::start);
  }

  private Optional<String> install(Origin origin) {
    try {
      // The files were loaded and examined a moment ago.
      origin.install((LoadResult.Loaded) ConfigLoader.load(files.node().toAbsolutePath()));
      return Optional.empty();
    } catch (IOException failed) {
      return Optional.of("on %s: %s".formatted(own.name(), Failure.describe(failed)));
    }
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
