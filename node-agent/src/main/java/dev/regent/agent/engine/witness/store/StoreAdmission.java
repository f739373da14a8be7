package dev.regent.agent.engine.witness.store;

import dev.regent.config.settings.ClusterSecurity;
import dev.regent.controller.tls.MemberTls;
import dev.regent.protocol.Member;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocket;

/**
 * Admits only the data nodes to the witness's {@link WalStore}. The check is repeated while WAL
 * streams, and so delays commits. A positive result is therefore reused until the connection, the
 * nodes' keys or the database's members change.
 */
public final class StoreAdmission {
  private volatile Optional<Question> lastGranted = Optional.empty();

  private record Question(SSLSocket socket, ClusterSecurity keys, List<Member> members) {
    boolean isGranted() {
      return MemberTls.shown(socket.getSession())
          .flatMap(keys::owner)
          .filter(caller ->
              members.stream().anyMatch(one -> one.node().equals(caller) && one.copy().isPresent()))
          .isPresent();
    }
  }

  public boolean admits(SSLSocket socket, ClusterSecurity keys, List<Member> members) {
    Question question = new Question(socket, keys, members);
    if (!lastGranted.equals(Optional.of(question)) && !question.isGranted()) {
      return false;
    }
    lastGranted = Optional.of(question);
    return true;
  }
}
