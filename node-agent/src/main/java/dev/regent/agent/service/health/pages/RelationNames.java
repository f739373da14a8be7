package dev.regent.agent.service.health.pages;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.protocol.text.MessageText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Says to which relations some damaged files belong. */
record RelationNames(ServerContext server) {
  private static final Logger LOG = LoggerFactory.getLogger(RelationNames.class);
  private static final int MOST_NAMED = 5;
  private static final String GLOBAL_TABLESPACE = "1664";
  private static final String DEFAULT_TABLESPACE = "1663";

  String describe(SortedSet<Path> files) {
    List<String> names = new ArrayList<>();
    for (Path file : files) {
      Path relative = server.layout().data().relativize(file);
      Optional<String> relation = names.size() < MOST_NAMED ? relation(relative) : Optional.empty();
      names.add(
          relation.map(name -> "%s (%s)".formatted(name, relative)).orElse(relative.toString()));
    }
    return Quote.forMessage(MessageText.few(names, ", "));
  }

  private Optional<String> relation(Path file) {
    List<String> parts = List.of(file.toString().split("/", -1));
    String tablespace =
        switch (parts.getFirst()) {
          case "global" -> GLOBAL_TABLESPACE;
          case "base" -> DEFAULT_TABLESPACE;
          default -> parts.get(1);
        };
    try (SqlSession catalog = server.sessions().fresh()) {
      String database =
          tablespace.equals(GLOBAL_TABLESPACE)
              ? catalog.database()
              : catalog.value(
                  "SELECT datname FROM pg_database WHERE oid = ?", parts.reversed().get(1));
      try (SqlSession session = server.sessions().in(server.sessions().own(), database)) {
        return Optional.of(
                session.value(
                    "SELECT pg_filenode_relation(?, ?)",
                    tablespace,
                    parts.getLast().replaceFirst("\\..*", "")))
            .filter(name -> !name.isEmpty())
            .map(name -> name + " in database " + database);
      }
    } catch (JobFailed unknown) {
      LOG.info("Cannot tell to which relation {} belongs: {}", file, SqlSession.briefly(unknown));
      return Optional.empty();
    }
  }
}
