package dev.regent.agent.engine.witness.store;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.StreamCorruptedException;

/**
 * The encoding of the protocol between a data node and a {@link WalStore}. A connection begins with
 * {@link #GREETING} and the database's name. Each request is one letter and its arguments. Each
 * reply begins with an error message, which is empty after a success.
 */
final class StoreWire {
  static final int GREETING = 0x52574C31;

  /** The requests, which are sent as their first letters. */
  enum Request {
    PING,
    OPEN,
    BEGIN,
    /** This request has no reply. If it fails, the reply to the next flush reports that. */
    APPEND,
    FLUSH,
    SEAL,
    READ;

    private static final Request[] ALL = values();

    int letter() {
      return name().charAt(0);
    }

    static Request of(int letter) throws IOException {
      for (Request request : ALL) {
        if (request.letter() == letter) {
          return request;
        }
      }
      throw new IOException("it does not know the request " + letter);
    }
  }

  private StoreWire() {}

  static void writePosition(DataOutput out, WalPosition position) throws IOException {
    out.writeInt(position.timeline().number());
    out.writeLong(position.lsn().value());
  }

  static WalPosition readPosition(DataInput in) throws IOException {
    return new WalPosition(
        new TimelineId((int) atMost(Integer.MAX_VALUE, in.readInt())), new Lsn(in.readLong()));
  }

  static void writeRevision(DataOutput out, Revision revision) throws IOException {
    out.writeLong(revision.term().number());
    out.writeLong(revision.index());
  }

  static Revision readRevision(DataInput in) throws IOException {
    return new Revision(
        new Term(atMost(Long.MAX_VALUE, in.readLong())), atMost(Long.MAX_VALUE, in.readLong()));
  }

  static void writeBytes(DataOutput out, byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }

  static byte[] readBytes(DataInput in, int most) throws IOException {
    byte[] bytes = new byte[(int) atMost(most, in.readInt())];
    in.readFully(bytes);
    return bytes;
  }

  private static long atMost(long most, long value) throws StreamCorruptedException {
    if (value < 0 || value > most) {
      throw new StreamCorruptedException("a length or a position is out of range");
    }
    return value;
  }
}
