package dev.regent.agent.engine.postgres.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RepositoryTest {
  private static final String S3 =
      """
      [global]
      # The test's own server.
      repo1-s3-endpoint = s3.invalid
      repo1-s3-region=here
      repo1-s3-key=the-key
      repo1-s3-key-secret=hush=hush
      repo1-cipher-pass=open sesame
      """;

  @Test
  void anS3AddressBecomesPgBackRestsOptionsAndShowsNoSecret() throws BackupFailed {
    Repository repository = Repository.of("s3://backups/eu/orders/", "orders", S3);

    assertThat(repository.configuration())
        .containsEntry("repo1-s3-bucket", "backups")
        .containsEntry("repo1-path", "/eu/orders")
        .containsEntry("repo1-s3-key-secret", "hush=hush")
        .containsEntry("repo1-cipher-type", "aes-256-cbc");
    assertThat(repository).hasToString("s3://backups/eu/orders (stanza orders)");
    assertThat(PgBackRestErrors.explain(repository, "ERROR: [039]: the-key, open sesame"))
        .isEqualTo("pgBackRest reports: ***, ***");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          backups            | a     | ''                         | an absolute directory
          /mnt/../etc        | a     | ''                         | an absolute directory
          s3://k:hush@b/c    | a     | ''                         | without spaces, quotes or keys
          /mnt               | a/b   | ''                         | the stanza must have
          s3://backups       | a     | repo1-s3-key=hush          | needs repo1-s3-endpoint
          /mnt               | a     | hush                       | line 1 of the options is not
          /mnt               | a     | hush=hush                  | line 1 of the options sets
          /mnt               | a     | archive-push-queue-max=1GB | does not support
          /mnt               | a     | repo1-cipher-type=aes      | needs repo1-cipher-pass
          azure://backups    | a     | repo1-azure-key=hush       | needs repo1-azure-account
          gcs://backups      | a     | ''                         | needs repo1-gcs-key
          sftp://h.invalid/a | a     | repo1-sftp-host=hush       | Regent sets itself
          /mnt               | a     | archive-async=hush         | archive-async to y or n
          /mnt               | a     | repo2-cipher-pass=hush     | needs an absolute repo2-path
          /mnt               | a     | repo2-path=/mnt/           | must differ
          /mnt               | a     | repo1-cipher-pass=         | no value
          /mnt               | a     | compress-type=zstd         | lz4 or zst
          /mnt               | a     | repo1-s3-key="hush"        | without quotes
          /mnt               | a     | io-timeout=9 ; hush        | or a comment
          """)
  void badInputIsRefusedWithoutQuotingASecret(
      String place, String stanza, String options, String expected) {
    assertThatThrownBy(() -> Repository.of(place, stanza, options))
        .hasMessageContaining(expected)
        .hasMessageNotContaining("hush");
  }

  @Test
  void aWrongPassphraseIsRecognizedInOutputThatIsNotJson() throws BackupFailed {
    Repository repository = Repository.of("/mnt", "orders", "");
    String info = "[{\"message\":\"[FormatError] unable to load info file: \u0001\ufffd";

    assertThatThrownBy(() -> StanzaInfo.parse(info))
        .extracting(failure -> PgBackRestErrors.explain(repository, "" + failure.getMessage()))
        .asString()
        .startsWith("the repository has another passphrase")
        .matches("\\p{Print}+");
  }

  @Test
  void theStoreIsPrivateAndKeepsTheKeysThatItReplaces(@TempDir Path state)
      throws BackupFailed, IOException {
    RepositoryStore store = new RepositoryStore(state);
    Repository first = Repository.of("s3://backups", "orders", S3);
    Repository second = Repository.of("/mnt/backups", "orders", "");
    store.makeCurrent(first);
    store.stage(second);
    assertThat(store.current()).contains(first);

    store.makeCurrent(second);

    assertThat(store.current()).contains(second);
    assertThat(store.staged()).isEmpty();
    Path kept = state.resolve("repository." + first.id());
    assertThat(Repository.fromStored(Files.readString(kept))).isEqualTo(first);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(kept)))
        .isEqualTo("rw-------");
  }

  @ParameterizedTest
  @CsvSource({"2.45, 15, true", "2.45, 17, false", "2.45, 18, false", "2.55.1, 18, true"})
  void aReleaseFitsOnlyThePostgreSqlThatItKnows(String release, int postgres, boolean fits)
      throws BackupFailed {
    assertThat(PgBackRestVersion.parse("pgBackRest " + release).misfit(postgres).isEmpty())
        .isEqualTo(fits);
  }

  @Test
  void aSecondRepositorySharesNoKeyWithTheFirst() throws BackupFailed {
    String second = "repo2-type\t=\tgcs\nrepo2-gcs-bucket=far\nrepo2-path=/eu\n";
    Repository both = Repository.of("s3://backups", "orders", S3 + second + "repo2-gcs-key=/key");

    assertThat(both.parts())
        .extracting(Repository::place)
        .containsExactly("s3://backups", "gcs://far/eu");
    assertThat(both.parts().getLast().configuration())
        .isEqualTo(
            Map.of(
                "repo1-type",
                "gcs",
                "repo1-gcs-bucket",
                "far",
                "repo1-path",
                "/eu",
                "repo1-gcs-key",
                "/key"));
    assertThat(Repository.fromStored(both.stored())).isEqualTo(both);
    assertThatThrownBy(() -> Repository.of("/mnt", "orders", second))
        .hasMessageContaining("needs repo2-gcs-key");
  }
}
