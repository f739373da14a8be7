package dev.regent.agent.service.pooler;

import dev.regent.agent.engine.FailedCheck;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.process.SessionOptions;
import dev.regent.agent.engine.postgres.sql.MaintenanceDatabase;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Invariants;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.util.PasswordUtil;

/**
 * The login of an application machine, which is a machine outside the cluster that runs its own
 * pooler ({@link ApplicationPooler}). The login is a PostgreSQL role without privileges of its own.
 * It may ask a server which statements that server takes (the {@link RouteNotice}), and for the
 * password verifiers of the roles that may use the machine's pooler.
 *
 * @param servers the data nodes, as the machine last knew them
 */
public record MachineKey(DatabaseName database, String name, String password, List<Peer> servers) {
  /** Where an application machine keeps its key. Only root can read it. */
  public static final Path FILE = Path.of("/var/lib/regent/pooler.key");

  public static final Pattern NAME = Pattern.compile("[a-z][a-z0-9_-]{0,39}");
  public static final String TOKEN_PREFIX = "pooler-";
  static final String ROLE_PREFIX = RolePasswords.POOLER_ROLE + "_";

  private static final Pattern FORM =
      Pattern.compile("([\\w-]{1,63}) (%s) ([0-9a-f]{64}) (.+)\n".formatted(NAME));
  private static final int PASSWORD_BYTES = 32;
  private static final int MOST_BYTES = 1 << 16;

  /** Returns a key with a new password. */
  static MachineKey make(DatabaseName database, String name, List<Peer> servers) {
    byte[] secret = new byte[PASSWORD_BYTES];
    new SecureRandom().nextBytes(secret);
    return new MachineKey(database, name, HexFormat.of().formatHex(secret), servers);
  }

  String role() {
    return ROLE_PREFIX + name;
  }

  /** Returns what PostgreSQL stores for the password. */
  String verifier() {
    return PasswordUtil.encodeScramSha256(password.toCharArray());
  }

  MachineKey with(List<Peer> others) {
    return new MachineKey(database, name, password, others);
  }

  private String text() {
    return "%s %s %s %s\n".formatted(database, name, password, RouteNotice.text(servers));
  }

  private static Optional<MachineKey> parse(String text) {
    try {
      return Optional.of(FORM.matcher(text))
          .filter(Matcher::matches)
          .map(parts ->
              new MachineKey(
                  new DatabaseName(parts.group(1)),
                  parts.group(2),
                  parts.group(3),
                  RouteNotice.servers(parts.group(4))));
    } catch (IllegalArgumentException | Invariants.InvariantViolation malformed) {
      return Optional.empty();
    }
  }

  /** Returns the key as a join token. */
  public String token() {
    return TOKEN_PREFIX
        + Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(text().getBytes(StandardCharsets.UTF_8));
  }

  /** Parses a join token. Returns empty if the token is mistyped or incomplete. */
  public static Optional<MachineKey> ofToken(String token) {
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(token.strip().replaceFirst(TOKEN_PREFIX, ""));
      return parse(new String(bytes, StandardCharsets.UTF_8));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  public static MachineKey read(Path file) throws IOException {
    try (InputStream input = Files.newInputStream(file)) {
      return parse(new String(input.readNBytes(MOST_BYTES), StandardCharsets.UTF_8))
          .orElseThrow(() -> new IOException(file + " is damaged; invite this machine again"));
    }
  }

  /** Replaces the file atomically and durably. */
  void write(Path file) throws IOException {
    PostgresFiles own = new PostgresFiles(() -> Account.SELF);
    own.makeParents(file);
    own.write(file, text());
  }

  /**
   * Logs in to a data node's server. Channel binding proves that the server knows this key, so no
   * certificate has to be trusted.
   */
  SqlSession connect(Endpoint server) throws JobFailed {
    try {
      return connect(server, MaintenanceDatabase.USUAL);
    } catch (JobFailed.Sql refused) {
      if (!FailedCheck.isAnswer(refused.state())) {
        throw refused;
      }
      try {
        return connect(server, MaintenanceDatabase.SUBSTITUTE);
      } catch (JobFailed refusedToo) {
        throw refused;
      }
    }
  }

  private SqlSession connect(Endpoint server, String maintenanceDatabase) throws JobFailed {
    Properties properties = new Properties();
    properties.setProperty("user", role());
    properties.setProperty("password", password);
    properties.setProperty("sslmode", "require");
    properties.setProperty("channelBinding", "require");
    properties.setProperty("gssEncMode", "disable");
    properties.setProperty("preferQueryMode", "simple");
    properties.setProperty("allowEncodingChanges", "true");
    properties.setProperty("assumeMinServerVersion", "13");
    // A machine that joins sets its role's new password through this session. That change must
    // survive a failover, so commits wait for the synchronous standbys.
    properties.setProperty(
        "options", SessionOptions.forAnyRole(Versions.OLDEST) + " -c synchronous_commit=on");
    properties.setProperty("connectTimeout", "1");
    properties.setProperty("socketTimeout", "2");
    try {
      return SqlSession.open(Quote.jdbcUrl(server, maintenanceDatabase), properties);
    } catch (SQLException failed) {
      throw SqlSession.failure("connect to " + server, failed);
    }
  }

  @Override
  public String toString() {
    return "the key of " + name;
  }
}
