package dev.regent.agent.engine.witness.store;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.WalPosition;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** An encrypted piece of WAL, in the form in which it is sent and stored. */
public final class Frame {
  /** The most WAL in one frame, which is also the most that a WAL sender sends at once. */
  public static final int MOST_WAL_BYTES = 128 << 10;

  /** The bytes that encryption adds: a nonce and an authentication tag. */
  public static final int CIPHER_OVERHEAD = 28;

  private static final int HEAD_BYTES = 20;

  static final int MOST_BYTES = HEAD_BYTES + MOST_WAL_BYTES + CIPHER_OVERHEAD;
  private final WalPosition start;
  private final byte[] ciphertext;

  /**
   * The checksum of the ciphertext. The witness has no key, so it needs this to find torn writes
   * and damage.
   */
  private final int checksum;

  public Frame(WalPosition start, byte[] ciphertext) {
    this.start = start;
    this.ciphertext = ciphertext;
    CRC32C sum = new CRC32C();
    sum.update(ciphertext);
    this.checksum = (int) sum.getValue();
  }

  public WalPosition start() {
    return start;
  }

  public WalPosition end() {
    return new WalPosition(
        start.timeline(), new Lsn(start.lsn().value() + ciphertext.length - CIPHER_OVERHEAD));
  }

  public byte[] ciphertext() {
    return ciphertext;
  }

  int size() {
    return HEAD_BYTES + ciphertext.length;
  }

  void write(DataOutput out) throws IOException {
    out.write(header());
    out.write(ciphertext);
  }

  void write(ByteBuffer out) {
    out.put(header()).put(ciphertext);
  }

  private byte[] header() {
    return ByteBuffer.allocate(HEAD_BYTES)
        .putInt(start.timeline().number())
        .putLong(start.lsn().value())
        .putInt(checksum)
        .putInt(ciphertext.length)
        .array();
  }

  static Frame read(DataInput in) throws IOException {
    WalPosition start = StoreWire.readPosition(in);
    int checksum = in.readInt();
    Frame frame = new Frame(start, StoreWire.readBytes(in, MOST_WAL_BYTES + CIPHER_OVERHEAD));
    if (frame.checksum != checksum || frame.ciphertext.length <= CIPHER_OVERHEAD) {
      throw new StreamCorruptedException("the WAL at %s has a wrong checksum".formatted(start));
    }
    return frame;
  }
}
