package dev.regent.agent.witness.store;

import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.InvalidAlgorithmParameterException;
import java.security.Key;
import java.security.SecureRandom;
import java.security.spec.AlgorithmParameterSpec;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.CipherSpi;
import javax.crypto.ShortBufferException;
import javax.crypto.spec.IvParameterSpec;

/**
 * Offers {@link NssContext} to the JDK's TLS. It takes a record only as TLS gives it: as a whole,
 * in a buffer, and with a nonce and a header.
 */
final class TlsRecordCipher extends CipherSpi {
  private Optional<Keyed> keyed = Optional.empty();
  private Optional<byte[]> nonce = Optional.empty();
  private Optional<byte[]> header = Optional.empty();

  private record Keyed(int mode, Key key, NssContext context) {}

  @Override
  protected void engineInit(
      int mode, Key key, AlgorithmParameterSpec parameters, SecureRandom unused)
      throws InvalidAlgorithmParameterException {
    nonce = Optional.empty();
    header = Optional.empty();
    byte[] given = parameters instanceof IvParameterSpec iv ? iv.getIV() : new byte[0];
    if (given.length != NssContext.NONCE_BYTES) {
      throw new InvalidAlgorithmParameterException("a nonce of 12 bytes is required");
    }
    if (keyed.isEmpty() || keyed.get().mode() != mode || !keyed.get().key().equals(key)) {
      keyed =
          Optional.of(
              new Keyed(mode, key, new NssContext(key.getEncoded(), mode == Cipher.ENCRYPT_MODE)));
    }
    nonce = Optional.of(given);
  }

  @Override
  protected void engineInit(
      int mode, Key key, AlgorithmParameters parameters, SecureRandom unused) {
    throw unsupported();
  }

  @Override
  protected void engineInit(int mode, Key key, SecureRandom unused) {
    throw unsupported();
  }

  @Override
  protected void engineUpdateAAD(byte[] data, int offset, int length) {
    if (header.isPresent()) {
      throw unsupported();
    }
    header = Optional.of(Arrays.copyOfRange(data, offset, offset + length));
  }

  @Override
  protected byte[] engineDoFinal(byte[] in, int offset, int length) {
    throw unsupported();
  }

  @Override
  protected int engineDoFinal(byte[] in, int offset, int length, byte[] out, int outOffset) {
    throw unsupported();
  }

  /** Uses up the nonce, so that it cannot serve a second record. */
  @Override
  protected int engineDoFinal(ByteBuffer in, ByteBuffer out)
      throws ShortBufferException, BadPaddingException {
    if (out.remaining() < engineGetOutputSize(in.remaining())) {
      throw new ShortBufferException("the buffer is too small for the TLS record");
    }
    if (nonce.isEmpty() || header.isEmpty()) {
      throw new IllegalStateException("the cipher needs a new nonce and a header");
    }
    byte[] used = nonce.get();
    nonce = Optional.empty();
    return keyed.orElseThrow().context().apply(used, header.get(), in, out);
  }

  @Override
  protected int engineGetOutputSize(int bytes) {
    return keyed.orElseThrow().context().outputBytes(bytes);
  }

  @Override
  protected int engineGetBlockSize() {
    return 0;
  }

  @Override
  protected byte[] engineGetIV() {
    return nonce.orElseThrow().clone();
  }

  @Override
  protected AlgorithmParameters engineGetParameters() {
    throw unsupported();
  }

  @Override
  protected void engineSetMode(String mode) {
    throw unsupported();
  }

  @Override
  protected void engineSetPadding(String padding) {
    throw unsupported();
  }

  @Override
  protected byte[] engineUpdate(byte[] in, int offset, int length) {
    throw unsupported();
  }

  @Override
  protected int engineUpdate(byte[] in, int offset, int length, byte[] out, int outOffset) {
    throw unsupported();
  }

  private static UnsupportedOperationException unsupported() {
    return new UnsupportedOperationException("this cipher takes only whole TLS records");
  }
}
