package dev.regent.agent.engine.postgres.settings;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.server.ServerTls;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.config.settings.parameters.ServerParameters;
import dev.regent.config.settings.parameters.SettingValues;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.text.MessageText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Warns about values that have no effect because a later configuration file replaces them: the
 * cluster's values that this node overrides, and those of postgresql.conf that Regent overrides.
 */
record OverrideCheck(ServerContext server) {

  private static final int LINES_MAX = 10_000;

  /**
   * The values that are not reported, because initdb writes them into every postgresql.conf and the
   * operator did not choose them.
   */
  private static final Map<String, String> FROM_INITDB = Map.of("shared_buffers", "128MB");

  /** One line of a configuration file. */
  private record Line(String name, String value, Path file) {
    boolean differsFrom(Line other) {
      return !SettingValues.same(value, other.value);
    }

    String text() {
      return "%s = '%s'".formatted(name, ServerSettings.shown(name, value));
    }
  }

  void run(SqlSession session) throws JobFailed {
    List<String> overridden = new ArrayList<>();
    List<String> ignored = new ArrayList<>();
    for (List<Line> lines : linesByName(session).values()) {
      overriddenHere(lines).ifPresent(overridden::add);
      overriddenByRegent(lines).ifPresent(ignored::add);
    }
    server.warnings().set(WarningCode.LOCAL_OVERRIDE, summary(overridden, ""));
    server
        .warnings()
        .set(
            WarningCode.IGNORED_SETTINGS,
            summary(ignored, ". Use regent settings set, or remove each such line."));
  }

  /** The lines for each setting, in the order in which PostgreSQL reads them. */
  private SortedMap<String, List<Line>> linesByName(SqlSession session) throws JobFailed {
    SortedMap<String, List<Line>> lines = new TreeMap<>();
    for (List<String> row :
        session.rows(
            "SELECT lower(name), setting, sourcefile FROM pg_file_settings"
                + " WHERE name IS NOT NULL AND setting IS NOT NULL AND sourcefile <> ?"
                + " ORDER BY seqno LIMIT ?",
            server.layout().preloadSettings().toString(),
            LINES_MAX)) {
      lines
          .computeIfAbsent(row.get(0), _ -> new ArrayList<>())
          .add(new Line(row.get(0), row.get(1), Path.of(row.get(2))));
    }
    return lines;
  }

  private Optional<String> overriddenHere(List<Line> lines) {
    Line last = lines.getLast();
    boolean altered = last.file().endsWith("postgresql.auto.conf");
    return lines.stream()
        .filter(line -> line.file().equals(server.layout().sharedSettings()))
        .filter(line -> line.differsFrom(last) && (altered || isInNodeFile(last)))
        .findFirst()
        .map(line ->
            "%s from %s overrides the cluster's value"
                .formatted(last.text(), altered ? "ALTER SYSTEM" : "node.conf"));
  }

  private Optional<String> overriddenByRegent(List<Line> lines) {
    Layout layout = server.layout();
    Line last = lines.getLast();
    if (!last.file().equals(layout.config())
        || isInNodeFile(last)
        || !isTheOperators(last.name())) {
      return Optional.empty();
    }
    return lines.reversed().stream()
        .filter(line -> !line.file().startsWith(layout.run()))
        .findFirst()
        .filter(
            line -> line.differsFrom(last) && !line.value().equals(FROM_INITDB.get(line.name())))
        .map(line ->
            "%s in %s has no effect, because Regent sets it to '%s'"
                .formatted(line.text(), line.file(), last.value()));
  }

  private boolean isInNodeFile(Line line) {
    return server.settings().extraSettings().containsKey(line.name());
  }

  /**
   * Returns whether a setting is one that the operator controls, and is therefore worth a warning
   * if Regent overrides it. The paths, the port and the cluster name are not: every distribution's
   * postgresql.conf sets them, and Regent is expected to replace them.
   */
  private boolean isTheOperators(String name) {
    return !ServerParameters.isOwned(name)
        && !name.equals("cluster_name")
        && !new ServerTls(server.settings()).fixed().containsKey(name);
  }

  private static Optional<String> summary(List<String> found, String advice) {
    return found.isEmpty()
        ? Optional.empty()
        : Optional.of(Quote.forMessage(MessageText.few(found, "; ")) + advice);
  }
}
