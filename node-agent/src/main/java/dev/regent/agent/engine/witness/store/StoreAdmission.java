package dev.regent.agent.engine.witness.store;

import dev.regent.config.settings.ClusterSecurity;
import dev.regent.controller.tls.MemberTls;
import dev.regent.protocol.Member;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocket;

/**
 * Admits only the data nodes to a {@link WalStore}. Commits wait for this check, so a positive
 * result is reused until the connection, the keys or the members change.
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
