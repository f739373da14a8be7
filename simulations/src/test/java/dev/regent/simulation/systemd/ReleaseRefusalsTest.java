package dev.regent.simulation.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.suite.OrderedSteps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The mistakes that a release refuses before it builds or signs anything. */
@Tag("release")
class ReleaseRefusalsTest extends OrderedSteps {
  private SigningKey key;
  private Path directory;
  private Path archive;

  @Override
  protected void start(Path directory) throws IOException {
    require("createrepo_c", "createrepo-c");
    this.directory = directory;
    key = closeLater(new SigningKey());
    archive = Files.writeString(directory.resolve("regent_1.tar.gz"), "one");
  }

  @ParameterizedTest
  @CsvSource({
    "25, Java 25 in .* lacks the security fixes of 25[.]",
    "25.0.5, Java 25.0.5 in .* lacks the security fixes",
    "25.0.5.0.3, Java 25.0.5.0.3 in .* lacks the security fixes",
    "25.0.100, \"unknown\" must name exactly one secret key"
  })
  void theRuntimeIsCheckedFirstAndTheKeyNext(String version, String refusal) throws IOException {
    Path jdk = Files.createDirectories(directory.resolve(version, "bin")).getParent();
    Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"%s\"\n".formatted(version));
    key.run("cd %s/bin; touch java javac; chmod +x java javac".formatted(jdk));

    assertRefused(
        key.attempt("JAVA_HOME=%s ./regent make-release --key unknown %<s/new".formatted(jdk)),
        refusal);
    assertThat(jdk.resolve("new")).doesNotExist();
  }

  @Test
  void nothingThatWasPublishedIsReplaced() {
    Path published = published("kept");

    assertRefused(key.attempt(SigningKey.repository("", published)), "kept exists");
    assertRefused(key.attempt(after(published) + " " + archive), "never replaced");
  }

  @Test
  void aChangedFileIsNotSignedAgain() throws IOException {
    Path published = published("changed");
    Files.writeString(published.resolve("files/regent_1.tar.gz"), "two");
    assertRefused(key.attempt(after(published)), "have changed since they were signed");

    key.run("cd %s; sha256sum files/* >SHA256SUMS".formatted(published));
    assertRefused(key.attempt(after(published)), "no valid signature");
  }

  @Test
  void anotherKeysReleaseIsNotContinued() throws IOException {
    Path published = directory.resolve("foreign");
    try (SigningKey other = new SigningKey()) {
      other.publish(published, archive);
    }
    key.run("gpg --import %s/regent.asc".formatted(published));

    assertRefused(key.attempt(after(published)), "no valid signature");
  }

  @Test
  void aFileThatWasSlippedInIsLeftOut() throws IOException {
    Path published = published("extended");
    Files.writeString(published.resolve("files/extra"), "extra");

    key.run(after(published) + " " + Files.writeString(directory.resolve("regent_2.tar.gz"), ""));

    assertThat(directory.resolve("extended.next/files").toFile().list())
        .containsExactlyInAnyOrder("regent_1.tar.gz", "regent_2.tar.gz");
  }

  private Path published(String name) {
    key.publish(directory.resolve(name), archive);
    return directory.resolve(name);
  }

  private static String after(Path published) {
    return SigningKey.repository(published.toString(), Path.of(published + ".next"));
  }
}
