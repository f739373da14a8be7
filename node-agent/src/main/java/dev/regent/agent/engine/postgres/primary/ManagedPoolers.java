package dev.regent.agent.engine.postgres.primary;

import java.time.Duration;
import java.util.Optional;

/** The operations on Regent's own poolers that a job needs when it stops PostgreSQL. */
public interface ManagedPoolers {
  /** Does nothing. It is used until the daemon supplies its poolers. */
  ManagedPoolers NONE =
      new ManagedPoolers() {
        @Override
        public Optional<String> drain(Duration limit) {
          return Optional.empty();
        }

        @Override
        public void release() {}
      };

  /**
   * Has all poolers finish their transactions on this server and begin no others. That lasts until
   * the server is closed to clients, until {@link #release}, or at most for {@link
   * PgBouncers#DEADLINE}.
   *
   * @return a description of a transaction that was still open at the limit
   */
  Optional<String> drain(Duration limit) throws InterruptedException;

  /** Lets the poolers use this server again, because it is not going to stop. */
  void release();
}
