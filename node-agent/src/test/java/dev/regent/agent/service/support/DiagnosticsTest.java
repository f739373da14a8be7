package dev.regent.agent.service.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.shown.ShownConfiguration;
import dev.regent.protocol.Revision;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.notify.Webhook;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiagnosticsTest {
  private static final Path EXAMPLE = Path.of("../config/examples/three-nodes");

  @TempDir private Path directory;
  private Path file;

  @BeforeEach
  void writeTheConfiguration() throws IOException {
    Files.copy(EXAMPLE.resolve("cluster.conf"), directory.resolve("cluster.conf"));
    file = directory.resolve("node.conf");
    Files.writeString(
        file,
        """
        include "cluster.conf"
        # hush-comment
        regent.self = a
        regent.node.state-directory = "%s"
        regent.node.postgres = [{
          database = orders
          data-directory = /data/orders
          settings {
            "archive_cleanup_command" = "true --user backup:hush-quoted"
            Recovery_End_Command: "true hush-colon"
            "app.jwt_secret" = hush-jwt
            app { chat = "https://chat.example/hush-nested" }
            cron.database_name = postgres
            work_mem = 8MB
          }
        }]
        """
            .formatted(directory));
  }

  @Test
  void theConfigurationHasNoSecretHoweverItIsSpelled() throws IOException {
    ShownConfiguration shown = ShownConfiguration.of(file);

    assertThat(shown.node()).doesNotContain("hush").contains("8MB", "/data/orders", "jwt_secret");
    assertThat(shown.cluster()).contains("cluster {", "orders");
  }

  @Test
  void aDamagedFileIsNotQuoted() throws IOException {
    Files.writeString(file, "regent.node.x = hush:@{");

    assertThatThrownBy(() -> ShownConfiguration.of(file))
        .hasMessageContaining("syntax error")
        .hasMessageNotContaining("hush");
  }

  @Test
  void knownValuesAreRemovedWhereverTheyStand() throws IOException {
    LoadResult read = ConfigLoader.load(file);
    assertThat(read).isInstanceOf(LoadResult.Loaded.class);
    KnownSecrets secrets = new KnownSecrets(((LoadResult.Loaded) read).local());
    secrets.addSettings(
        new ServerSettings(
            Revision.NONE,
            new TreeMap<>(Map.of("app.api_key", "hush-shared")),
            Optional.of("host all all all ldap ldapbindpasswd=\"hush ldap\"")));
    secrets.addWebhook(
        new Webhook(
            "chat",
            Webhook.Kind.SLACK,
            "https://ann:hush-login@chat.example/services/hush-webhook",
            Optional.empty()));

    for (String value :
        List.of(
            "hush-jwt",
            "true --user backup:hush-quoted",
            "hush-shared",
            "hush ldap",
            "hush-login",
            "services/hush-webhook")) {
      assertThat(secrets.removeFrom("postgres says " + value)).isEqualTo("postgres says ***");
    }
  }
}
