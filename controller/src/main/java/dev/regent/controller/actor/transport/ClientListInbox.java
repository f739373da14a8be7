package dev.regent.controller.actor.transport;

import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.SenderProof;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Receives the lists of connected clients that the holder of a virtual address sends to the other
 * data nodes. The node that takes the address over uses such a list to reset those connections
 * (E2). The lists never reach a voter, and are sent separately from the voters' messages. A release
 * that does not have this inbox drops them unread.
 */
public final class ClientListInbox {
  public static final String NAME = "clients";
  public static final String PATH = "/user/" + NAME;

  private ClientListInbox() {}

  /**
   * Returns the message for a list. It consists of the sender's name, the signature that proves
   * that name (if there is one), and the list.
   */
  public static byte[] message(NodeId sender, Optional<SenderProof> proof, byte[] list) {
    var bytes = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(bytes)) {
      out.writeUTF(sender.name());
      out.writeUTF(proof.map(SenderProof::publicKey).orElse(""));
      out.writeUTF(proof.map(SenderProof::signature).orElse(""));
      out.write(list);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return bytes.toByteArray();
  }

  /** Creates the inbox. Neither {@code admits} nor {@code receiver} may block. */
  public static Behavior<byte[]> create(
      BiPredicate<NodeId, Optional<SenderProof>> admits, Consumer<byte[]> receiver) {
    Behavior<byte[]> inbox =
        Behaviors.receiveMessage(message -> {
          var in = new DataInputStream(new ByteArrayInputStream(message));
          NodeId sender = new NodeId(in.readUTF());
          var proof = new SenderProof(in.readUTF(), in.readUTF());
          if (admits.test(sender, Optional.of(proof))) {
            receiver.accept(in.readAllBytes());
          }
          return Behaviors.same();
        });
    return Behaviors.supervise(inbox).onFailure(Exception.class, SupervisorStrategy.resume());
  }
}
