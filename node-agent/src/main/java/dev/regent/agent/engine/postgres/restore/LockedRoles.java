package dev.regent.agent.engine.postgres.restore;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.PlainSql;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.protocol.Endpoint;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a restored copy from admitting an account that the live database has locked, dropped or
 * given another password since. The copy is read-only, so pg_hba.conf rules must do that.
 */
final class LockedRoles {
  private static final Logger LOG = LoggerFactory.getLogger(LockedRoles.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final String ALL = "host all,replication all all reject\n";

  /** Identifies each usable account by a digest of its OID and its password. */
  private static final String DIGEST =
      "SELECT encode(sha256(textsend(concat(oid, ' ', rolpassword))), 'hex')";

  private static final String USABLE =
      " FROM pg_authid WHERE rolcanlogin AND coalesce(rolvaliduntil > now(), true)";

  private final ServerContext live;
  private final List<List<String>> inCopy;
  private Optional<Long> askedAt = Optional.empty();
  private String rules = ALL;

  LockedRoles(ServerContext live, PlainSql copy) throws IOException {
    this.live = live;
    this.inCopy = copy.rows(DIGEST + ", rolname" + USABLE);
  }

  /** Returns the rules that reject those accounts, or every client until a live server answers. */
  String rules() {
    if (askedAt.filter(at -> !live.waits().passed(at, INTERVAL)).isEmpty()) {
      askedAt = Optional.of(live.waits().now());
      Stream.concat(
              Stream.of(live.sessions().own()), live.peers().now().stream().map(Peer::endpoint))
          .flatMap(server -> usableOn(server).stream())
          .findFirst()
          .ifPresent(usable ->
              rules =
                  inCopy.stream()
                      .filter(account -> !usable.contains(account.getFirst()))
                      .map(account -> rejecting(account.getLast()))
                      .collect(Collectors.joining()));
    }
    return rules;
  }

  private Optional<Set<String>> usableOn(Endpoint server) {
    try (SqlSession session = live.sessions().on(server)) {
      return Optional.of(
          session.rows(DIGEST + USABLE).stream().map(List::getFirst).collect(Collectors.toSet()));
    } catch (JobFailed down) {
      LOG.debug("{} did not list its roles: {}", server, down.getMessage());
      return Optional.empty();
    }
  }

  /**
   * A rule cannot name a role with a line break, and a leading slash begins a regular expression.
   */
  private static String rejecting(String role) {
    return role.matches("[^/\\r\\n][^\\r\\n]*")
        ? "host all,replication %s all reject\n".formatted(Quote.name(role))
        : ALL;
  }
}
