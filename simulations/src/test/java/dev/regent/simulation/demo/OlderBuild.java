package dev.regent.simulation.demo;

import dev.regent.controller.os.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The daemon of an earlier commit, built from this repository's history with today's libraries.
 *
 * @param commit the abbreviated hash
 */
record OlderBuild(String commit) {
  private static final List<String> MODULES =
      List.of("protocol", "config", "controller", "node-agent");

  /** Tests run in the directory of their module. */
  private static final String REPOSITORY = "..";

  /** Returns whether the commit is available. A shallow clone or a source archive lacks it. */
  boolean isHere() throws IOException, InterruptedException {
    return new ProcessBuilder("git", "-C", REPOSITORY, "cat-file", "-e", commit + "^{commit}")
            .start()
            .waitFor()
        == 0;
  }

  /** Builds the commit in the directory, and returns its class path. */
  String buildIn(Path directory) throws IOException, InterruptedException {
    Path source = Files.createDirectories(directory.resolve("source"));
    Path classes = Files.createDirectories(directory.resolve("classes"));
    Path archive = directory.resolve("source.tar");
    run(
        Stream.concat(
            Stream.of("git", "-C", REPOSITORY, "archive", "--output=" + archive, commit),
            MODULES.stream()));
    run(Stream.of("tar", "-x", "-C", source.toString(), "-f", archive.toString()));
    String own = System.getProperty("java.class.path");
    run(
        Stream.concat(
            Stream.of(
                ChildJvm.program("javac"),
                "-nowarn",
                "-proc:none",
                "-parameters",
                "-d",
                classes.toString(),
                "-cp",
                libraries(own)),
            sources(source)));
    for (String module : MODULES) {
      Path resources = source.resolve(module).resolve("src/main/resources");
      if (Files.exists(resources)) {
        run(Stream.of("cp", "-r", resources + "/.", classes.toString()));
      }
    }
    return classes + File.pathSeparator + libraries(own);
  }

  /** Returns the class path without this repository's own modules. */
  private static String libraries(String classPath) {
    return Stream.of(classPath.split(File.pathSeparator, -1))
        .filter(entry -> entry.endsWith(".jar") && !entry.endsWith("-SNAPSHOT.jar"))
        .collect(Collectors.joining(File.pathSeparator));
  }

  private static Stream<String> sources(Path source) throws IOException {
    List<String> files = new ArrayList<>();
    for (String module : MODULES) {
      try (Stream<Path> found = Files.walk(source.resolve(module).resolve("src/main/java"))) {
        found.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(files::add);
      }
    }
    return files.stream();
  }

  private static void run(Stream<String> command) throws IOException, InterruptedException {
    List<String> words = command.toList();
    Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException("%s failed: %s".formatted(words.getFirst(), said));
    }
  }
}
