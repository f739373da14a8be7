package dev.regent.agent.tool.setup.fitness;

import dev.regent.agent.engine.postgres.backup.BackupFailed;
import dev.regent.agent.engine.postgres.backup.PgBackRest;
import dev.regent.agent.engine.postgres.backup.Repository;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.RelocatedDirectories;
import dev.regent.agent.linux.files.Volumes;
import dev.regent.agent.linux.process.Commands;
import dev.regent.agent.service.pooler.PgBouncerProgram;
import dev.regent.protocol.text.ByteFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Compares this machine with a cluster's {@link Requirements}. It leaves nothing behind.
 *
 * @param server the server that the machine would run, with a run directory for temporary files
 */
public record MachineCheck(Requirements wanted, PostgresSettings server) {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final int POOLER_PORTS = 3;

  /** Returns everything that is missing, given the major version of the machine's binaries. */
  public List<String> missing(int major) throws IOException {
    List<String> found = new ArrayList<>();
    if (major == wanted.major()) {
      found.addAll(modules());
    } else {
      found.add(
          ("the cluster runs PostgreSQL %d, and this machine has %d; install that version,"
                  + " with the extensions %s")
              .formatted(wanted.major(), major, String.join(", ", wanted.extensions())));
    }
    found.addAll(locales());
    found.addAll(directories());
    repository().ifPresent(found::add);
    wanted.poolerPort().flatMap(MachineCheck::pooler).ifPresent(found::add);
    return found;
  }

  private List<String> modules() throws IOException {
    List<Path> libraries = places("--pkglibdir", "lib", "lib/postgresql", "lib64/pgsql");
    List<Path> shared =
        places(
            "--sharedir",
            "share",
            "share/postgresql",
            "share/pgsql",
            "/usr/share/postgresql/" + wanted.major());
    return Stream.concat(
            wanted.extensions().stream()
                .filter(name -> isMissing(shared, "extension/" + name + ".control"))
                .map("the extension %s is not installed"::formatted),
            wanted.libraries().stream()
                .map(name -> name.replace("$libdir/", ""))
                .filter(name ->
                    Stream.of(name, name + ".so", "plugins/" + name + ".so")
                        .allMatch(file -> isMissing(libraries, file)))
                .map("the preloaded library %s is not installed"::formatted))
        .toList();
  }

  private boolean isMissing(List<Path> directories, String file) {
    return directories.stream()
        .noneMatch(directory -> server.files().isRegularFile(directory.resolve(file)));
  }

  /**
   * Returns the directories in which to look for libraries or extensions: PostgreSQL's own, and
   * those of the cluster's search path. PostgreSQL's own come from pg_config if it is installed,
   * and from {@code usual} otherwise, because some distributions ship pg_config only with the
   * development files.
   */
  private List<Path> places(String option, String... usual) throws IOException {
    Stream<String> own = Stream.of(usual);
    if (Files.isExecutable(Path.of(server.program("pg_config")))) {
      own = Stream.of(run(server.program("pg_config"), option).strip());
    }
    return Stream.concat(own, wanted.searchPath().stream())
        .map(server.binDirectory()::resolveSibling)
        .toList();
  }

  private String run(String... command) throws IOException {
    return Commands.output(
        Stream.concat(server.account().detachedPrefix().stream(), Stream.of(command)).toList(),
        LIMIT);
  }

  private List<String> locales() throws IOException {
    UnaryOperator<String> normalized = name -> name.toLowerCase(Locale.ROOT).replace("-", "");
    List<String> installed = run("locale", "-a").lines().map(normalized).toList();
    return wanted.locales().stream()
        .filter(name -> !name.isEmpty() && !installed.contains(normalized.apply(name)))
        .map(
            "the locale %s is missing; generate it with locale-gen, or install its glibc-langpack"
                ::formatted)
        .toList();
  }

  private List<String> directories() throws IOException {
    List<String> found = new ArrayList<>();
    Map<Path, Long> sizes = new LinkedHashMap<>(Map.of(server.dataDirectory(), wanted.dataBytes()));
    for (Map.Entry<String, Long> tablespace : wanted.tablespaces().entrySet()) {
      // On the other node, Regent may have moved the tablespace to a sibling directory with a
      // .regent_ suffix. Check the location without that suffix, because this node's copy of the
      // tablespace is put beside it.
      Path place = RelocatedDirectories.origin(server.files(), Path.of(tablespace.getKey()));
      sizes.put(place, tablespace.getValue());
      if (!run(
              "sh",
              "-c",
              "if [ -O \"$1\" ] || [ -w \"${1%/*}/\" ]; then echo yes; fi",
              "sh",
              place.toString())
          .startsWith("yes")) {
        found.add(
            "the tablespace directory %s is missing, or does not belong to %s"
                .formatted(place, server.osUser()));
      }
    }
    Volumes.tooSmall(sizes)
        .map(need ->
            "the copy needs %s on the volume of %s, which has %s free"
                .formatted(ByteFormat.of(need.bytes()), need.place(), ByteFormat.of(need.usable())))
        .ifPresent(found::add);
    return found;
  }

  private Optional<String> repository() throws IOException {
    if (wanted.repository().isEmpty()) {
      return Optional.empty();
    }
    try {
      PgBackRest tool =
          PgBackRest.beside(server, Repository.fromStored(wanted.repository().get()), "join")
              .within(LIMIT);
      tool.requireFit(wanted.major());
      for (PgBackRest one : tool.each()) {
        BackupFailed.require(
            one.info().systemId().isPresent(),
            "%s is missing; check that its storage is mounted".formatted(tool.repository()));
      }
      return Optional.empty();
    } catch (BackupFailed failed) {
      return Optional.of("the backup repository cannot be used: " + failed.reason());
    } finally {
      server.files().deleteTree(server.runDirectory());
    }
  }

  private static Optional<String> pooler(int firstPort) {
    try {
      for (int port = firstPort; port < firstPort + POOLER_PORTS; port++) {
        PgBouncerProgram.requireStartable("0.0.0.0", port);
      }
      return Optional.empty();
    } catch (IOException unable) {
      return Optional.of("the pooler cannot run: " + unable.getMessage());
    }
  }
}
