package dev.regent.agent.setup;

import java.io.BufferedOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * A machine that asks to join, at its end of a connection. It is told things, and answers each.
 *
 * @param secret that of its token
 */
record JoinConnection(
    Socket socket, DataInputStream in, DataOutputStream out, String secret, ClusterMachine machine)
    implements AutoCloseable {
  /** The first word of both sides: another form gets another one. */
  static final String GREETING = "regent-join-1";

  static final String READY = "";

  static final int MAX_WORD_BYTES = 128;

  /** How long a machine may take to say who it is, or that it is there. */
  private static final Duration SOON = Duration.ofSeconds(10);

  /** How long it may take to write its files and to examine itself. */
  private static final Duration WORK = Duration.ofMinutes(2);

  /** What it is told. */
  enum Told {
    /** Answer, if you are there. */
    PING,
    /** The terms of a running cluster follow. They get no answer. */
    TERMS,
    /** An {@link Offer} follows: write it, and answer what keeps you from starting. */
    PREPARE,
    /** All are ready: start. */
    START,
    /** A sentence follows: it comes to nothing, undo what you wrote. */
    END
  }

  /**
   * Reads a machine's greeting. Its description is parsed only if its secret is known.
   *
   * @throws IOException if the caller is not a machine with such a secret
   */
  static JoinConnection greeted(Socket socket, Predicate<String> isKnown) throws IOException {
    socket.setSoTimeout((int) SOON.toMillis());
    DataInputStream in = new DataInputStream(socket.getInputStream());
    DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    String secret = readSecret(in);
    if (!isKnown.test(secret)) {
      out.writeUTF("this token is not one of those that the first machine shows now");
      out.flush();
      throw new IOException("its token is unknown");
    }
    try {
      return new JoinConnection(socket, in, out, secret, ClusterMachine.read(in));
    } catch (RuntimeException malformed) {
      throw new IOException("it did not identify itself", malformed);
    }
  }

  static String readSecret(DataInput in) throws IOException {
    if (!readWord(in).equals(GREETING)) {
      throw new IOException("it uses a protocol other than " + GREETING);
    }
    return readWord(in);
  }

  /** Reads a short ASCII text in the form of {@link DataOutputStream#writeUTF}. */
  private static String readWord(DataInput in) throws IOException {
    int length = in.readUnsignedShort();
    if (length > MAX_WORD_BYTES) {
      throw new IOException("its greeting is too long");
    }
    byte[] word = new byte[length];
    in.readFully(word);
    return new String(word, StandardCharsets.US_ASCII);
  }

  /** Answers its greeting: with nothing when it may wait, or with a sentence. */
  void answer(String objection) throws IOException {
    out.writeUTF(objection);
    out.flush();
  }

  boolean isThere() {
    try {
      tell(Told.PING);
      return in.readUTF().equals(READY);
    } catch (IOException gone) {
      return false;
    }
  }

  /** Gives what keeps the machine from starting, or {@link #READY}. */
  String prepare(Offer offer) throws IOException {
    socket.setSoTimeout(
        (int) (offer.running() ? InvitingMachine.LIFETIME.plus(WORK) : WORK).toMillis());
    out.writeUTF(Told.PREPARE.name());
    offer.write(out);
    out.flush();
    return in.readUTF();
  }

  void start() throws IOException {
    tell(Told.START);
  }

  void end(String why) throws IOException {
    out.writeUTF(Told.END.name());
    answer(why);
  }

  private void tell(Told what) throws IOException {
    out.writeUTF(what.name());
    out.flush();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }

  /** Without the secret. */
  @Override
  public String toString() {
    return "guest " + machine.name();
  }

  void send(Terms terms) throws IOException {
    out.writeUTF(Told.TERMS.name());
    terms.write(out);
  }
}
