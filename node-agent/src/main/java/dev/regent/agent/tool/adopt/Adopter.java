package dev.regent.agent.tool.adopt;

import dev.regent.agent.daemon.LocalServer;
import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.engine.container.Container;
import dev.regent.agent.engine.postgres.Adoption;
import dev.regent.agent.engine.postgres.commits.SessionLibrary;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.sql.PlainSql;
import dev.regent.agent.guard.GuardFiles;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.protocol.NodeTags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Prepares a running PostgreSQL server on this machine to be managed by the daemon.
 *
 * <p>{@link #survey} changes nothing. Call {@link #adopt} only if the survey has found no obstacle.
 * If the adoption is interrupted at any step, the server keeps running, and whatever started it
 * before can still start it. Every step can be repeated. A pause is stored on this node's disk
 * before the data directory is marked as Regent's, so that the daemon leaves the running server
 * alone (H6).
 */
public final class Adopter implements Takeover {
  private static final String SYNCHRONOUS = "synchronous_standby_names";

  private final Postmaster server;
  private final LocalServer local;
  private final PlainSql sql;
  private final ServerFacts facts;
  private final PostgresSettings settings;
  private final GuardFiles guard;
  private final Adoption adoption;
  private final Optional<PlannedUpgrade> upgrade;

  private Adopter(
      Postmaster server, String role, LocalServer local, Optional<PlannedUpgrade> upgrade)
      throws IOException, Refused {
    this.upgrade = upgrade;
    this.server = server;
    this.settings = local.engine();
    this.guard = new GuardFiles(local.guard());
    this.adoption = Adoption.of(settings);
    List<String> prefix =
        settings.container().isPresent() ? settings.byHand() : PlainSql.as(server.osUser());
    this.sql = new PlainSql(server.programs(), prefix, server.socket(), server.port(), role);
    this.local = local;
    this.facts =
        ServerFacts.ask(
            sql,
            local.database().dataNodes().stream()
                .anyMatch(node -> node.firstTags().delay().isPresent()));
  }

  /**
   * Inspects the server that is running in the configured data directory.
   *
   * @param role a superuser that can log in through the Unix socket. The default is the name of the
   *     server's operating system user, or {@code postgres} in a container.
   * @throws IOException if no server is running there, or if it does not answer
   */
  public static Adopter of(
      LocalServer local, Optional<String> role, Optional<PlannedUpgrade> upgrade)
      throws IOException, Refused {
    Path data = Path.of(local.postgres().dataDirectory());
    Optional<Container> container = local.container();
    if (container.isPresent()) {
      var _ = container.get().running();
    }
    Postmaster server = Postmaster.in(data).orElseThrow(() -> none(data));
    if (server.socket().isEmpty()) {
      throw new IOException(
          "PostgreSQL in %s has no Unix socket to connect to; set unix_socket_directories"
              .formatted(data));
    }
    return container.isPresent()
        ? new Adopter(server.inContainer(), role.orElse(ContainerReplacement.ROLE), local, upgrade)
        : new Adopter(server, role.orElse(server.osUser()), local, upgrade);
  }

  private static IOException none(Path data) {
    try {
      List<String> others =
          Postmaster.all().stream().map(found -> found.data().toString()).distinct().toList();
      return new IOException(
          "no PostgreSQL runs in %s; there are %s"
              .formatted(data, others.isEmpty() ? "none on this machine" : others));
    } catch (IOException unreadable) {
      return unreadable;
    }
  }

  @Override
  public List<Finding> survey() throws IOException {
    List<Finding> findings =
        new ArrayList<>(new TakeoverCheck(server, facts, settings, upgrade.isPresent()).findings());
    if (settings.container().isEmpty()) {
      findings.addAll(StartCheck.ofOptions(sql, facts.major(), settings.extraSettings().keySet()));
      findings.addAll(StartCheck.ofMachine(server));
      findings.addAll(StartCheck.ofWatchdog(local.settings().local().watchdog(), settings));
    }
    if (local.settings().withDefaultListenAddresses().contains(settings.database())) {
      StartCheck.ofListenAddresses(facts.setting("listen_addresses")).ifPresent(findings::add);
    }
    upgrade.ifPresent(planned -> findings.addAll(planned.findings(facts.major(), settings)));
    List<Adoption.Neighbour> others = adoption.neighbours();
    findings.addAll(TopologyCheck.findings(facts, others));
    findings.addAll(RetentionCheck.findings(sql, facts, settings));
    NodeTags tags = local.database().dataNode(settings.node()).orElseThrow().firstTags();
    findings.addAll(facts.standby() ? ofStandby(tags, others) : ofPrimary(tags));
    findings.addAll(managers(guard));
    ofLibrary().ifPresent(findings::add);
    return findings;
  }

  private Optional<Finding> ofLibrary() throws IOException {
    if (library().isOff()) {
      return Optional.empty();
    }
    return library()
        .refusal()
        .map(why ->
            Finding.obstacle("it cannot load Regent's commit library: " + why)
                .endedBy("see regent explain commit-library"))
        .or(() ->
            Optional.of(Finding.changes("new sessions load Regent's commit library"))
                .filter(_ -> !facts.standby()));
  }

  private SessionLibrary library() {
    return new SessionLibrary(settings, sql, facts.major());
  }

  private List<Finding> ofPrimary(NodeTags tags) throws IOException {
    DatabaseSettings database = local.database();

    List<Finding> findings =
        new ArrayList<>(SynchronousCheck.ask(sql, facts).findings(database, settings.node()));
    database.lackOfReserve().map(Finding::warning).ifPresent(findings::add);
    if (!tags.mayLead()) {
      findings.add(
          Finding.obstacle(
                  "this is the primary, but cluster.conf has never-primary or a delay for it")
              .endedBy("remove that key, or make another node the primary first"));
    }
    return findings;
  }

  private List<Finding> ofStandby(NodeTags tags, List<Adoption.Neighbour> others)
      throws IOException {
    List<Finding> findings = new ArrayList<>(ReplayCheck.findings(sql, facts, tags));
    if (settings.security().filter(it -> it.tls().isRequired()).isEmpty()) {
      findings.addAll(ReplayCheck.ofRequiredTls(sql));
    }
    for (Adoption.Neighbour other : others) {
      if (other.writable() && tags.mayLead()) {
        findings.addAll(
            ReplayCheck.comparedWith(
                adoption.safeguardsOf(other.node()), facts, settings.extraSettings()));
      }
    }
    return findings;
  }

  /** Returns findings about the programs that now manage a server here, including Regent. */
  static List<Finding> managers(GuardFiles guard) throws IOException {
    List<Finding> findings = new ArrayList<>(OtherManager.running());
    if (Files.exists(guard.session()) && !guard.isPaused()) {
      findings.add(
          Finding.obstacle("Regent already manages this database").endedBy("regent status"));
    }
    return findings;
  }

  @Override
  public void adopt() throws IOException {
    if (!facts.standby()) {
      sql.run(adoption.roles());
    }
    boolean altered = !facts.standby() && facts.altered().contains(SYNCHRONOUS);
    if (altered) {
      adoption.keepInFile(facts.ownFiles().config(), SYNCHRONOUS, facts.setting(SYNCHRONOUS));
    }
    adoption.prepare(facts.ownFiles(), !facts.standby());
    if (!facts.standby() && !library().isOff()) {
      library().preload();
    }
    if (altered) {
      // A value from ALTER SYSTEM would override the one that Regent writes. Regent could then not
      // stop commits from waiting for a standby, for example while it restarts that standby.
      sql.rows("ALTER SYSTEM RESET " + SYNCHRONOUS);
    }
    reload();
    guard.storePaused(true);
    adoption.own();
    if (server.unit().isPresent()) {
      new Unit(server.unit().get()).yieldTo(settings.dataDirectory());
    }
  }

  private void reload() throws IOException {
    sql.rows("SELECT pg_reload_conf()");
    List<List<String>> wrong =
        sql.rows(
            "SELECT line_number, error FROM pg_hba_file_rules"
                + " WHERE error IS NOT NULL AND type IS NULL LIMIT 1");
    if (!wrong.isEmpty()) {
      throw new IOException(
          "%s, line %s: %s; correct it, and run this again"
              .formatted(
                  facts.setting("hba_file"), wrong.getFirst().get(0), wrong.getFirst().get(1)));
    }
  }

  @Override
  public Optional<String> refusal() {
    return adoption.refusal();
  }
}
