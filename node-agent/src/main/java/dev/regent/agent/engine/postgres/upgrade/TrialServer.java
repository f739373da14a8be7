package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.postgres.hba.HbaFile;
import dev.regent.agent.engine.postgres.hba.HbaRules;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.lists.Cursors;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tests this node's libraries and pg_hba.conf on an empty server of another major version. Without
 * this test, a problem with either would show only when the upgrade can no longer be undone, and
 * would lock the clients out.
 */
public final class TrialServer {
  /**
   * Lists the settings that name libraries: where each is set, its name, its value, and the
   * dynamic_library_path that is set in the same place.
   */
  private static final String SETTINGS =
      """
      SELECT min(place), name, left(value, 4096), path FROM (
        (SELECT DISTINCT ON (lower(name)) 'the server', lower(name), setting, NULL
          FROM pg_file_settings ORDER BY lower(name), seqno DESC)
        UNION ALL SELECT concat_ws(' in ', coalesce('the role ' || rolname, 'all roles'),
            'the database ' || datname), option_name, option_value,
          (SELECT option_value FROM pg_options_to_table(setconfig)
            WHERE option_name = 'dynamic_library_path')
          FROM pg_db_role_setting LEFT JOIN pg_roles r ON r.oid = setrole
            LEFT JOIN pg_database d ON d.oid = setdatabase, pg_options_to_table(setconfig)
        ) settings (place, name, value, path)
      WHERE name IN ('session_preload_libraries', 'local_preload_libraries', 'archive_library',
        'oauth_validator_libraries') AND value <> '' GROUP BY 2, 3, 4 ORDER BY 1, 2
      """;

  /**
   * Finds the first rule that the server cannot parse. It tests the type and not the error, because
   * a valid rule that can never match, such as hostssl without TLS, has an error too.
   */
  private static final String REJECTED_RULE =
      "SELECT 'rule', line_number, error FROM pg_hba_file_rules WHERE type IS NULL"
          + " ORDER BY 2 LIMIT 1";

  private static final Pattern REJECTION = Pattern.compile("(?m)^rule\\|(\\d{1,9})\\|(.*)");
  private static final int MAX_OBSTACLES = 20;

  private final ScratchCluster cluster;
  private final ServerContext live;
  private final ClusterTraits traits;
  private final Set<String> obstacles = new LinkedHashSet<>();

  TrialServer(ScratchCluster cluster, ClusterTraits traits) {
    this.cluster = cluster;
    this.live = cluster.space().server();
    this.traits = traits;
  }

  /** Returns what these binaries reject, each with its remedy, and leaves nothing behind. */
  public static List<String> obstacles(ServerContext live, Path binaries, int major)
      throws JobFailed, IOException {
    Workspace space = Workspace.forCheck(live);
    try {
      space.create();
      var cluster = new ScratchCluster(space, space.newCatalogs(), binaries, major);
      return new TrialServer(cluster, ClusterTraits.read(live)).run();
    } finally {
      space.delete();
    }
  }

  /** Creates the cluster, and returns what it rejects. The cluster is left empty and stopped. */
  List<String> run() throws JobFailed, IOException {
    cluster.create(traits);
    cluster.control("start");
    try (SqlSession session = new Databases(live).open()) {
      Cursors.forEachRow(session, Sql.of(SETTINGS), this::load);
    }
    HbaFile access = live.config().access();
    for (HbaRules rules : Stream.of(access.written(), access.toOpenWith()).distinct().toList()) {
      if (rejects(rules)) {
        break;
      }
    }
    cluster.control("stop");
    cluster.configure(traits);
    return obstacles.stream().map(Quote::forMessage).toList();
  }

  private void load(List<String> setting) throws JobFailed, IOException {
    if (obstacles.size() == MAX_OBSTACLES) {
      return;
    }
    String name = setting.get(1);
    Map<String, String> options = new TreeMap<>();
    // A library is tested by loading it through session_preload_libraries, whichever setting names
    // it. The exception is local_preload_libraries, which is tested under its own name. Any role
    // can set it, so PostgreSQL restricts the libraries that it may load, and the test must not
    // bypass that restriction.
    options.put(
        name.startsWith("local") ? name : "session_preload_libraries",
        name.endsWith("libraries") ? setting.get(2) : Quote.name(setting.get(2)));
    if (!setting.get(3).isEmpty()) {
      options.put("dynamic_library_path", setting.get(3));
    }
    try {
      cluster.psql(traits, options, List.of("--command=SELECT"));
    } catch (JobFailed failed) {
      if (failed.code() != ProblemCode.PROGRAM_FAILED) {
        throw failed;
      }
      String output = String.valueOf(failed.getMessage());
      obstacles.add(
          ("PostgreSQL %d cannot load the %s of %s: %s; install the library for that"
                  + " version, or change the setting")
              .formatted(
                  cluster.major(),
                  name,
                  setting.get(0),
                  PgUpgradeFailure.firstError(output).orElse(output)));
    }
  }

  /**
   * Returns whether the server rejects one of these rules, and records the obstacle if so. The view
   * pg_hba_file_rules reads the new file, while the server keeps using the rules that it was
   * started with.
   */
  private boolean rejects(HbaRules rules) throws JobFailed, IOException {
    live.files().replaceIfDifferent(cluster.directory().resolve("pg_hba.conf"), rules.text());
    // An arbitrary option is passed so that psql ignores PGOPTIONS, which Regent fills with
    // settings for the live server's version. When an online upgrade returns to the old version,
    // the server that is tested here is the older one, and may not know all of those settings.
    Map<String, String> options = Map.of("lc_messages", "C");
    Matcher found =
        REJECTION.matcher(cluster.psql(traits, options, List.of("--command=" + REJECTED_RULE)));
    if (!found.find()) {
      return false;
    }
    HbaRules.Rule rule = rules.rules().get(Integer.parseInt(found.group(1)) - 1);
    obstacles.add(
        "PostgreSQL %d rejects line %d of %s: %s; change that rule so that both versions accept it"
            .formatted(cluster.major(), rule.line(), rule.file(), reason(rule, found.group(2))));
    return true;
  }

  /**
   * Returns why a rule was rejected. PostgreSQL itself gives no reason for some invalid options.
   */
  private static String reason(HbaRules.Rule rule, String error) {
    if (rule.text().matches(".*clientcert=\"?(0|1|no-verify)\\b.*")) {
      return "clientcert must be verify-ca in place of 1, and be left out in place of 0"
          + " or no-verify";
    }
    return error.isEmpty() ? "an option is invalid" : error;
  }
}
