package dev.regent.agent.guard.process;

import dev.regent.agent.guard.GuardSettings;
import dev.regent.agent.guard.ServerKind;
import dev.regent.agent.guard.core.GuardEffect;
import dev.regent.agent.guard.core.GuardRules;
import dev.regent.agent.linux.clock.BootClock;
import dev.regent.agent.linux.files.Account;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.linux.process.Libc;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Promotes the server as {@code pg_promote} does, by creating a file named {@code promote} and
 * sending SIGUSR1 to the postmaster.
 *
 * <p>The file alone causes a promotion as soon as any child signals the postmaster. It is therefore
 * created under another name, and renamed only after the token has been checked again (trace T7).
 * The next start removes a leftover file.
 *
 * <p>See pg_promote in xlogfuncs.c and sigusr1_handler in postmaster.c of PostgreSQL.
 */
final class Promoter {
  private final Account account;
  private final PostgresFiles files;
  private final Path data;
  private final ServerKind kind;
  private final GuardLoop loop;
  private final BootClock clock;

  Promoter(GuardSettings settings, GuardLoop loop, BootClock clock) {
    this.account = settings.account();
    this.files = settings.postgresFiles();
    this.data = settings.dataDirectory();
    this.kind = settings.kind();
    this.loop = loop;
    this.clock = clock;
  }

  /** Signals the promotion. Returns the reason if that was not done, and otherwise nothing. */
  Optional<String> promote(GuardEffect.SignalPromote effect) {
    Path draft = data.resolve("promote.regent");
    Path file = data.resolve(kind.promoteFile());
    try {
      files.createIfMissing(draft);
      if (isOver(effect)) {
        files.deleteUnsynced(draft);
        return tooLate(effect);
      }
      files.renameUnsynced(draft, file);
      if (isOver(effect)) {
        files.deleteUnsynced(file);
        return tooLate(effect);
      }
    } catch (IOException problem) {
      return Optional.of("the promote file could not be written: " + Failure.describe(problem));
    }
    return account.signal(effect.pid(), Libc.SIGUSR1)
        ? Optional.empty()
        : Optional.of("postmaster " + effect.pid() + " is gone");
  }

  private boolean isOver(GuardEffect.SignalPromote effect) {
    return !GuardRules.mayPromote(loop.state(), effect.token(), clock.now());
  }

  private static Optional<String> tooLate(GuardEffect.SignalPromote effect) {
    return Optional.of(
        "token " + effect.token() + " or its watchdog ended before the promotion was signalled");
  }
}
