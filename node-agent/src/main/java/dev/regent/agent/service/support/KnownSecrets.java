package dev.regent.agent.service.support;

import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.config.settings.local.LocalPostgres;
import dev.regent.config.settings.local.LocalSettings;
import dev.regent.config.settings.local.SecretFiles;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.notify.Webhook;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.text.Secrets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The secret values that a node knows, such as its passwords. They are removed from diagnostic
 * texts by their exact value, so they are found even where nothing marks them as a secret.
 */
final class KnownSecrets {
  /**
   * The minimum length of a secret, except for the passwords in Regent's own files. A shorter text
   * also occurs by chance, and removing it would garble the logs.
   */
  private static final int SHORTEST_SECRET = 6;

  /**
   * The minimum length at which a value counts as a secret if its setting may hold one, but has a
   * name that does not suggest it. Most settings of extensions have ordinary words as values, such
   * as a database's name.
   */
  private static final int SHORTEST_OTHER_VALUE = 16;

  private static final Pattern SECRET_NAME = Pattern.compile("(?i)pass|pwd|secret|key|token");
  private static final Pattern REPOSITORY_OPTION =
      Pattern.compile("(?m)^[\\w-]*(?:pass|passphrase|key|secret|token)=(.+)$");
  private static final Pattern HBA_OPTION =
      Pattern.compile("(?:ldapbindpasswd|radiussecrets?)=\"*+((?<=\")[^\"\\n]+|[^\\s\"]+)");
  private static final Pattern URL_PASSWORD = Pattern.compile("://[^/:@]*+:([^/]+)@");
  private static final Pattern URL_PATH = Pattern.compile("://[^/]*+/(.{16,})");
  private static final PostgresFiles OWN = new PostgresFiles(() -> Account.SELF);

  /** The secrets, with the longest first, because one secret can contain another. */
  private final SortedSet<String> values =
      new TreeSet<>(
          Comparator.comparingInt(String::length)
              .reversed()
              .thenComparing(Comparator.naturalOrder()));

  KnownSecrets(LocalSettings local) throws IOException {
    addPasswords(local.secrets());
    for (LocalPostgres server : local.postgres()) {
      server.extra().forEach(setting -> addSetting(setting.name(), setting.value()));
      OWN.read(Path.of(local.stateDirectory(), server.database().name(), "repository"))
          .ifPresent(options -> addMatches(REPOSITORY_OPTION, options));
    }
  }

  void addLedger(DatabaseState state) {
    state.serverSettings().ifPresent(this::addSettings);
    state.notifications().ifPresent(all -> all.webhooks().forEach(this::addWebhook));
  }

  void addSettings(ServerSettings shared) {
    shared.parameters().forEach(this::addSetting);
    shared.accessRules().ifPresent(rules -> addMatches(HBA_OPTION, rules));
  }

  String removeFrom(String text) {
    String rest = text;
    for (String value : values) {
      rest = rest.replace(value, Secrets.HIDDEN);
    }
    return rest;
  }

  private void addPasswords(SecretFiles files) throws IOException {
    for (String file :
        List.of(
            files.agentPasswordFile(),
            files.replicationPasswordFile(),
            files.rewindPasswordFile(),
            files.pgbouncerPasswordFile())) {
      OWN.read(Path.of(file)).ifPresent(password -> add(password.strip(), 1));
    }
  }

  private void addSetting(String name, String value) {
    if (ServerSettings.mayHoldSecret(name)) {
      add(value, SECRET_NAME.matcher(name).find() ? SHORTEST_SECRET : SHORTEST_OTHER_VALUE);
    }
  }

  void addWebhook(Webhook webhook) {
    addMatches(URL_PASSWORD, webhook.url());
    addMatches(URL_PATH, webhook.url());
  }

  private void addMatches(Pattern pattern, String text) {
    pattern.matcher(text).results().forEach(match -> add(match.group(1), SHORTEST_SECRET));
  }

  private void add(String value, int shortest) {
    if (value.length() >= shortest) {
      values.add(value);
    }
  }
}
