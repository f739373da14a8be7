package dev.regent.simulation.harness.load;

import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.NetworkNamespaces;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.harness.postgres.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs pgbench with its built-in transactions. pgbench exits when its server fails, so it is
 * restarted until the load is stopped. It connects to whichever server is writable.
 */
final class PgBench implements Load.Running {
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final List<String> ENDLESS = List.of("--jobs=2", "--no-vacuum", "--time=3600");

  private final Load.Place place;
  private final Path passwords;
  private final Path log;
  private final Thread thread;
  private final List<String> clients = new ArrayList<>(ENDLESS);
  private boolean ended;

  private PgBench(Load.Place place, Path passwords, Path log) {
    this.place = place;
    this.passwords = passwords;
    this.log = log;
    this.thread = place.threads().newThread(this::work);
    this.thread.setName("pgbench");
    this.thread.setDaemon(true);
  }

  /** Writes pgbench's password file, and returns a load that has not been started yet. */
  static PgBench at(Load.Place place) {
    try {
      Path passwords = Files.createTempFile("regent-load-", ".pgpass");
      String user = place.client().user();
      Files.writeString(passwords, "*:*:*:%s:%s%n".formatted(user, place.client().password()));
      if (PostgresBinaries.isRoot()) {
        var users = passwords.getFileSystem().getUserPrincipalLookupService();
        Files.setOwner(passwords, users.lookupPrincipalByName(place.programs().osUser()));
      }
      return new PgBench(place, passwords, Files.createTempFile("regent-load-", ".log"));
    } catch (IOException failed) {
      throw new DrillFailed("pgbench's files cannot be written: " + failed.getMessage(), failed);
    }
  }

  /** Creates and fills pgbench's tables, which take 15 MB for each unit of the scale. */
  void initialize(int scale) {
    List<String> tables = List.of("--initialize", "--quiet", "--scale=" + scale);
    NetworkNamespaces.call(
        place.threads(),
        () -> {
          place.programs().run(log, "pgbench", arguments(tables));
          return log;
        });
  }

  PgBench start(List<String> options) {
    clients.addAll(options);
    thread.start();
    return this;
  }

  private List<String> arguments(List<String> options) {
    List<Server> servers = List.of(place.primary(), place.standby());
    List<String> arguments = new ArrayList<>(options);
    arguments.add(
        Stream.of(
                "host=" + each(servers, server -> server.endpoint().host()),
                "port=" + each(servers, server -> String.valueOf(server.endpoint().port())),
                "user=" + place.client().user(),
                "dbname=" + place.client().database(),
                "passfile=" + passwords,
                "target_session_attrs=read-write connect_timeout=2 tcp_user_timeout=3000",
                "sslmode=disable gssencmode=disable")
            .collect(Collectors.joining(" ")));
    return arguments;
  }

  private static String each(List<Server> servers, Function<Server, String> part) {
    return servers.stream().map(part).collect(Collectors.joining(","));
  }

  private void work() {
    while (!isEnded()) {
      Process process = place.programs().start(log, "pgbench", arguments(clients));
      var _ = Await.holds(Duration.ofDays(1), () -> isEnded() || !process.isAlive());
      process.destroyForcibly();
      var _ = Await.holds(PAUSE, this::isEnded);
    }
  }

  private synchronized boolean isEnded() {
    return ended;
  }

  private synchronized void end() {
    ended = true;
  }

  @Override
  public void stop() {
    end();
    Await.ended(thread);
    try {
      Files.deleteIfExists(passwords);
      Files.deleteIfExists(log);
    } catch (IOException leftThere) {
      throw new DrillFailed("pgbench's files are left: " + leftThere.getMessage(), leftThere);
    }
  }
}
