package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.witness.store.StoreClient;
import dev.regent.protocol.message.WitnessOrder;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/**
 * A standby's connection to the witness's WAL store during a fetch. It is opened again when it is
 * used after {@link #close}. The fetch closes it during a replay, which can take longer than the
 * witness keeps a silent connection open.
 */
final class StoreConnection implements Closeable {
  private final WitnessLink link;
  private final WitnessOrder order;
  private Optional<StoreClient> open = Optional.empty();

  StoreConnection(WitnessLink link, WitnessOrder order) {
    this.link = link;
    this.order = order;
  }

  StoreClient client() throws IOException {
    if (open.isEmpty()) {
      open = Optional.of(link.connect(order));
    }
    return open.get();
  }

  @Override
  public void close() throws IOException {
    Optional<StoreClient> closing = open;
    open = Optional.empty();
    if (closing.isPresent()) {
      closing.get().close();
    }
  }
}
