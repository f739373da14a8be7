package dev.regent.agent.witness.store;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.security.ProviderException;
import javax.crypto.AEADBadTagException;
import javax.crypto.BadPaddingException;

/**
 * Encrypts or decrypts TLS records with one ChaCha20-Poly1305 key, in one call to NSS each. NSS
 * must already be initialized. The functions are those of pk11pub.h.
 *
 * <p>Pointers are passed as 64-bit numbers, because checking a memory segment for each of them
 * would delay every commit.
 */
@SuppressWarnings("restricted")
final class NssContext {
  static final int NONCE_BYTES = 12;
  static final int TAG_BYTES = 16;

  /** The longest record that any version of TLS allows. */
  static final int MOST_BYTES = 18 << 10;

  private static final long CKM_CHACHA20_POLY1305 = 0x4021;
  private static final long CKA_NSS_MESSAGE = 0x82000000L;
  private static final long CKA_ENCRYPT = 0x104;
  private static final long CKA_DECRYPT = 0x105;
  private static final long CKG_NO_GENERATE = 0;
  private static final int PK11_ORIGIN_UNWRAP = 4;

  // The buffer holds the result's length, the nonce, the record's header and the record.
  private static final int NONCE_AT = Integer.BYTES;
  private static final int HEADER_AT = NONCE_AT + NONCE_BYTES;
  private static final int RECORD_AT = 64;

  private static final SymbolLookup NSS = SymbolLookup.libraryLookup("libnss3.so", Arena.global());
  private static final MethodHandle IMPORT_KEY =
      bind(
          "PK11_ImportSymKey",
          FunctionDescriptor.of(
              JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG));
  private static final MethodHandle FREE_KEY =
      bind("PK11_FreeSymKey", FunctionDescriptor.ofVoid(JAVA_LONG));
  private static final MethodHandle CREATE =
      bind(
          "PK11_CreateContextBySymKey",
          FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG));
  private static final MethodHandle DESTROY =
      bind("PK11_DestroyContext", FunctionDescriptor.ofVoid(JAVA_LONG, JAVA_INT));
  private static final MethodHandle AEAD =
      bind(
          "PK11_AEADOp",
          FunctionDescriptor.of(
              JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_INT,
              JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_INT));
  private static final long SLOT =
      obtain("slot", bind("PK11_GetInternalSlot", FunctionDescriptor.of(JAVA_LONG)));
  private static final Cleaner CLEANER = Cleaner.create();

  private final ByteBuffer buffer = ByteBuffer.allocateDirect(RECORD_AT + MOST_BYTES + TAG_BYTES);
  private final long address = MemorySegment.ofBuffer(buffer).address();
  private final boolean encrypts;
  private final long context;

  NssContext(byte[] key, boolean encrypts) {
    long created = create(key, encrypts ? CKA_ENCRYPT : CKA_DECRYPT);
    this.encrypts = encrypts;
    this.context = created;
    CLEANER.register(this, () -> release(DESTROY, created, 1));
  }

  int outputBytes(int inputBytes) {
    return encrypts ? inputBytes + TAG_BYTES : Math.max(0, inputBytes - TAG_BYTES);
  }

  /**
   * Consumes {@code in}, which may share its memory with {@code out}. A refused record leaves both
   * unchanged.
   */
  int apply(byte[] nonce, byte[] header, ByteBuffer in, ByteBuffer out) throws BadPaddingException {
    int bytes = in.remaining();
    int textBytes = encrypts ? bytes : bytes - TAG_BYTES;
    if (textBytes < 0 || textBytes > MOST_BYTES || header.length > RECORD_AT - HEADER_AT) {
      throw new BadPaddingException(
          "a TLS record cannot have %d bytes after a header of %d".formatted(bytes, header.length));
    }
    buffer.put(NONCE_AT, nonce).put(HEADER_AT, header).put(RECORD_AT, in, in.position(), bytes);
    if (applyInPlace(header.length, textBytes) != 0) {
      throw new AEADBadTagException("NSS has refused a TLS record");
    }
    int written = outputBytes(bytes);
    out.put(out.position(), buffer, RECORD_AT, written).position(out.position() + written);
    in.position(in.limit());
    return written;
  }

  private int applyInPlace(int headerBytes, int textBytes) {
    long text = address + RECORD_AT;
    try {
      return (int)
          AEAD.invokeExact(
              context,
              CKG_NO_GENERATE,
              0,
              address + NONCE_AT,
              NONCE_BYTES,
              address + HEADER_AT,
              headerBytes,
              text,
              address,
              textBytes,
              text + textBytes,
              TAG_BYTES,
              text,
              textBytes);
    } catch (Throwable cause) {
      throw new ProviderException("NSS could not be called", cause);
    } finally {
      Reference.reachabilityFence(this);
    }
  }

  private static long create(byte[] key, long operation) {
    try (Arena arena = Arena.ofConfined()) {
      long noParameters = item(arena, MemorySegment.NULL);
      MemorySegment copy = arena.allocateFrom(JAVA_BYTE, key);
      long imported =
          obtain(
              "key",
              IMPORT_KEY,
              SLOT,
              CKM_CHACHA20_POLY1305,
              PK11_ORIGIN_UNWRAP,
              operation,
              item(arena, copy),
              0L);
      try {
        copy.fill((byte) 0);
        return obtain(
            "context",
            CREATE,
            CKM_CHACHA20_POLY1305,
            CKA_NSS_MESSAGE | operation,
            imported,
            noParameters);
      } finally {
        release(FREE_KEY, imported);
      }
    }
  }

  /** Returns a SECItem, whose type, pointer and length each begin a 64-bit word. */
  private static long item(Arena arena, MemorySegment data) {
    MemorySegment item = arena.allocate(JAVA_LONG, 3);
    item.set(ADDRESS, Long.BYTES, data);
    item.set(JAVA_INT, 2L * Long.BYTES, (int) data.byteSize());
    return item.address();
  }

  private static long obtain(String what, MethodHandle function, Object... arguments) {
    long pointer;
    try {
      pointer = (long) function.invokeWithArguments(arguments);
    } catch (Throwable cause) {
      throw new ProviderException("NSS could not be called", cause);
    }
    if (pointer == 0) {
      throw new ProviderException("NSS has provided no %s for ChaCha20-Poly1305".formatted(what));
    }
    return pointer;
  }

  private static void release(MethodHandle function, Object... arguments) {
    try {
      function.invokeWithArguments(arguments);
    } catch (Throwable cause) {
      throw new ProviderException("NSS could not be called", cause);
    }
  }

  private static MethodHandle bind(String name, FunctionDescriptor signature) {
    return Linker.nativeLinker().downcallHandle(NSS.findOrThrow(name), signature);
  }
}
