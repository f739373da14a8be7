package dev.regent.agent.service.backup;

import dev.regent.agent.engine.postgres.backup.BackupFailed;
import dev.regent.agent.engine.postgres.backup.PgBackRest;
import dev.regent.agent.engine.postgres.backup.Repository;
import dev.regent.agent.engine.postgres.backup.RepositoryStore;
import dev.regent.agent.engine.postgres.server.ServerContext;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses the passphrase of each repository for which the operator has named no encryption. */
record Passphrases(ServerContext server, RepositoryStore store, Duration limit) {
  private static final int RANDOM_BYTES = 32;

  /** Returns the lines to add to the options. */
  String missingFrom(Repository repository) throws BackupFailed {
    StringBuilder lines = new StringBuilder();
    int number = 0;
    for (Repository part : repository.parts()) {
      number++;
      if (part.options().keySet().stream().noneMatch(name -> name.startsWith("repo1-cipher-"))) {
        String name = "repo%d-cipher-pass=".formatted(number);
        of(part).ifPresent(passphrase -> lines.append(name).append(passphrase).append('\n'));
      }
    }
    return lines.toString();
  }

  /** A stanza that exists keeps its encryption, or its lack of one. */
  private Optional<String> of(Repository part) throws BackupFailed {
    Optional<String> known =
        Stream.of(store.current(), store.staged())
            .flatMap(Optional::stream)
            .flatMap(stored -> stored.parts().stream())
            .filter(one -> one.place().equals(part.place()) && one.stanza().equals(part.stanza()))
            .flatMap(one -> Stream.ofNullable(one.options().get(Repository.PASSPHRASE)))
            .findFirst();
    if (known.isPresent() || exists(part)) {
      return known;
    }
    byte[] random = new byte[RANDOM_BYTES];
    new SecureRandom().nextBytes(random);
    return Optional.of(HexFormat.of().formatHex(random));
  }

  private boolean exists(Repository part) throws BackupFailed {
    PgBackRest tool = PgBackRest.beside(server.settings(), part, "check").within(limit);
    try {
      return !tool.list("backup/" + part.stanza()).isEmpty();
    } finally {
      tool.discard();
    }
  }
}
