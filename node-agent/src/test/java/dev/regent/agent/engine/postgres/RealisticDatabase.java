package dev.regent.agent.engine.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the scripts in {@code config/testing}, which build the realistic database and describe all
 * that a server contains. Each script lists its variables, which are given as {@code name=value}.
 *
 * @param connection a superuser's connection string for psql
 */
public record RealisticDatabase(String connection) {
  private static final Path SCRIPTS = Path.of("../config/testing");

  /** Connects to a node's live server. */
  public static RealisticDatabase on(TestNode node) {
    return new RealisticDatabase(
        "host=127.0.0.1 port=%d dbname=postgres user=regent password=%s"
            .formatted(
                node.endpoint.port(), node.settings.secrets().superuser().replace("\\", "\\\\")));
  }

  /** Returns the server settings that go with the database. Some of them need a restart. */
  public static Map<String, String> settings() throws IOException {
    return Pattern.compile("(?m)^(\\S+) = '(.*)'$")
        .matcher(Files.readString(SCRIPTS.resolve("realistic-settings.conf")))
        .results()
        .collect(Collectors.toMap(line -> line.group(1), line -> line.group(2)));
  }

  public void build(String... variables) throws IOException {
    run(Files.readString(SCRIPTS.resolve("realistic-database.sql")), variables);
  }

  public Set<String> fingerprint(String... variables) throws IOException {
    String script = Files.readString(SCRIPTS.resolve("fingerprint.sql"));
    return new TreeSet<>(run(script, variables).lines().toList());
  }

  /** Returns the lines that were lost (-) or added (+) since an earlier fingerprint. */
  public List<String> changesSince(Set<String> before, String... variables) throws IOException {
    Set<String> now = fingerprint(variables);
    return Stream.concat(
            before.stream().filter(line -> !now.contains(line)).map("- "::concat),
            now.stream().filter(line -> !before.contains(line)).map("+ "::concat))
        .toList();
  }

  /** Runs a psql script that must succeed, and returns its output. */
  public String run(String script, String... variables) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Programs.chosen().resolve("psql").toString());
    command.addAll(List.of("-XAtqw", "--set=ON_ERROR_STOP=1", "--dbname=" + connection));
    Stream.of(variables).map("--set="::concat).forEach(command::add);
    Path input = Files.writeString(Files.createTempFile("regent-", ".sql"), script);
    try {
      Process psql =
          new ProcessBuilder(command)
              .redirectInput(input.toFile())
              .redirectErrorStream(true)
              .start();
      String output = new String(psql.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(psql.onExit().join().exitValue()).as(output).isZero();
      return output;
    } finally {
      Files.delete(input);
    }
  }
}
