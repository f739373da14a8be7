package dev.regent.agent.engine.witness.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.agent.engine.witness.core.Extent;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.Token;
import dev.regent.protocol.witness.StoreId;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The description of the witness's WAL store: the WAL that it holds, and the history to which that
 * WAL belongs.
 *
 * @param history the primary's timeline history, encrypted and encoded as Base64
 */
public record Contents(Extent extent, String history) {
  private static final int MOST_HISTORY_BYTES = 2 << 20;

  void write(DataOutput out) throws IOException {
    out.writeLong(extent.id().value());
    StoreWire.writeRevision(out, extent.writer().revision());
    out.writeLong(extent.start().value());
    StoreWire.writePosition(out, extent.end());
    StoreWire.writeBytes(out, history.getBytes(UTF_8));
  }

  static Contents read(DataInput in) throws IOException {
    Extent extent =
        new Extent(
            new StoreId(in.readLong()),
            new Token(StoreWire.readRevision(in)),
            new Lsn(in.readLong()),
            StoreWire.readPosition(in));
    return new Contents(extent, new String(StoreWire.readBytes(in, MOST_HISTORY_BYTES), UTF_8));
  }

  Contents with(Extent next) {
    return new Contents(next, history);
  }
}
