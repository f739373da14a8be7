package dev.regent.agent.witness.store;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.Key;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.ProviderException;
import java.security.SecureRandom;
import java.security.spec.AlgorithmParameterSpec;
import java.util.Optional;
import javax.crypto.BadPaddingException;
import javax.crypto.Cipher;
import javax.crypto.CipherSpi;
import javax.crypto.IllegalBlockSizeException;
import javax.crypto.NoSuchPaddingException;
import javax.crypto.ShortBufferException;
import javax.crypto.spec.IvParameterSpec;

/**
 * Passes each message to one of two implementations of ChaCha20-Poly1305. NSS is about five times
 * faster for a large message, but a call to it takes longer than a small commit's encryption in
 * Java.
 *
 * <p>It takes a message only as a whole and with an explicit nonce, as TLS and the relay give it.
 */
final class CipherBySize extends CipherSpi {
  static final String ALGORITHM = "ChaCha20-Poly1305";
  static final int LARGE_BYTES = 6 << 10;
  private static final int TAG_BYTES = 16;
  private final Cipher small;
  private final Cipher large;
  private final ByteArrayOutputStream associated = new ByteArrayOutputStream();
  private Optional<Message> next = Optional.empty();

  private record Message(int mode, Key key, IvParameterSpec nonce) {}

  CipherBySize(Provider forSmall, Provider forLarge) throws NoSuchAlgorithmException {
    try {
      small = Cipher.getInstance(ALGORITHM, forSmall);
      large = Cipher.getInstance(ALGORITHM, forLarge);
    } catch (NoSuchPaddingException impossible) {
      throw new NoSuchAlgorithmException(impossible);
    }
  }

  /** Uses up the nonce, so that it cannot serve a second message. */
  private Cipher begin(int bytes) {
    Message message =
        next.orElseThrow(() -> new IllegalStateException("the cipher needs a new nonce"));
    next = Optional.empty();
    Cipher chosen = bytes < LARGE_BYTES ? small : large;
    try {
      chosen.init(message.mode(), message.key(), message.nonce());
    } catch (GeneralSecurityException refused) {
      throw new ProviderException(refused);
    }
    chosen.updateAAD(associated.toByteArray());
    return chosen;
  }

  @Override
  protected void engineInit(
      int mode, Key key, AlgorithmParameterSpec parameters, SecureRandom unused)
      throws InvalidAlgorithmParameterException {
    if (!(parameters instanceof IvParameterSpec nonce)) {
      throw new InvalidAlgorithmParameterException("a nonce is required");
    }
    next = Optional.of(new Message(mode, key, nonce));
    associated.reset();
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
    associated.write(data, offset, length);
  }

  @Override
  protected byte[] engineDoFinal(byte[] in, int offset, int length)
      throws IllegalBlockSizeException, BadPaddingException {
    return begin(length).doFinal(in, offset, length);
  }

  @Override
  protected int engineDoFinal(byte[] in, int offset, int length, byte[] out, int outOffset)
      throws ShortBufferException, IllegalBlockSizeException, BadPaddingException {
    return begin(length).doFinal(in, offset, length, out, outOffset);
  }

  @Override
  protected int engineDoFinal(ByteBuffer in, ByteBuffer out)
      throws ShortBufferException, IllegalBlockSizeException, BadPaddingException {
    return begin(in.remaining()).doFinal(in, out);
  }

  @Override
  protected int engineGetOutputSize(int bytes) {
    return next.orElseThrow().mode() == Cipher.ENCRYPT_MODE
        ? bytes + TAG_BYTES
        : Math.max(0, bytes - TAG_BYTES);
  }

  @Override
  protected int engineGetBlockSize() {
    return 0;
  }

  @Override
  protected byte[] engineGetIV() {
    return next.orElseThrow().nonce().getIV();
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
    return new UnsupportedOperationException("this cipher takes only a nonce and a whole message");
  }
}
