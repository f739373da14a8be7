package dev.regent.simulation.systemd;

import dev.regent.simulation.harness.os.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A releaser's key, generated for one test in a keyring of its own. */
final class SigningKey implements AutoCloseable {
  static final String NAME = "releaser@example.com";
  private static final Duration LIMIT = Duration.ofMinutes(20);

  /** The agent's socket is in this directory, so its path must be short. */
  private final Path home = Files.createTempDirectory("gpg");

  SigningKey() throws IOException {
    run("gpg --batch --passphrase '' --quick-generate-key %s rsa3072 sign".formatted(NAME));
  }

  /** Writes signed repositories with these packages into a new directory. */
  void publish(Path directory, Path... packages) {
    StringBuilder command = new StringBuilder(repository("", directory));
    for (Path file : packages) {
      command.append(" '%s'".formatted(file));
    }
    run(command.toString());
  }

  /** Returns the command that writes a repository, without the files to add. */
  static String repository(String previous, Path directory) {
    return "node-agent/src/package/repository %s '%s' '%s'".formatted(NAME, previous, directory);
  }

  /** Runs a script in the checkout, with this keyring. */
  String run(String script) {
    return Shell.run(script, words(script), "", LIMIT);
  }

  Shell.Result attempt(String script) {
    return Shell.attempt(script, words(script), "", LIMIT);
  }

  private List<String> words(String script) {
    List<String> words = new ArrayList<>(List.of("env", "--chdir=" + Packages.ROOT));
    words.addAll(List.of("GNUPGHOME=" + home, "JAVA_HOME=" + System.getProperty("java.home")));
    words.addAll(List.of("bash", "-ec", script));
    return words;
  }

  @Override
  public void close() {
    run("gpgconf --kill all; rm -rf \"$GNUPGHOME\"");
  }
}
