package dev.regent.agent.daemon;

import dev.regent.agent.daemon.security.CertificateWatch;
import dev.regent.agent.postgres.PostgresEngine;
import dev.regent.agent.trust.TrustService;
import dev.regent.agent.trust.TrustedNode;
import dev.regent.controller.actor.ClusterSystem;
import dev.regent.controller.actor.voter.VoterView;
import dev.regent.controller.tls.Authority;
import dev.regent.controller.tls.MemberKey;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Revision;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.state.DatabaseState;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Connects the {@link TrustService} to the parts of a running daemon. */
final class TrustLink implements TrustedNode {
  private final NodeAccess access;
  private final ClusterSystem cluster;
  private final CertificateWatch certificates;
  private final Consumer<String> restart;
  private boolean hasStoppedServers;

  /** {@code restart} ends the daemon, so that its supervisor starts another. */
  TrustLink(
      NodeAccess access,
      ClusterSystem cluster,
      CertificateWatch certificates,
      Consumer<String> restart) {
    this.access = access;
    this.cluster = cluster;
    this.certificates = certificates;
    this.restart = restart;
  }

  private record OfDataNode(ServiceLink link, Optional<PostgresEngine> engine)
      implements TrustedNode.Server {
    @Override
    public DatabaseName database() {
      return link.database();
    }

    @Override
    public Optional<DatabaseState> committed() {
      return link.committed();
    }

    @Override
    public Optional<NodeReport> report() {
      return link.report().get();
    }

    @Override
    public List<Command> ordersToSignAgain(String by) {
      return link.orders().signAgain(by);
    }

    @Override
    public boolean isAccepted(Command command) {
      return link.isAccepted(command);
    }
  }

  /** Wakes the service whenever an entry is committed. */
  void subscribe(TrustService service) {
    for (DataNode node : access.dataNodes()) {
      AtomicReference<Revision> seen = new AtomicReference<>(Revision.NONE);
      var _ =
          cluster
              .view(node.database().name())
              .subscribe(snapshot -> {
                if (snapshot instanceof VoterView.Snapshot.Up(var voter)) {
                  Revision committed = voter.observations().upkeep().committed();
                  if (!committed.equals(seen.getAndSet(committed))) {
                    service.wake();
                  }
                }
              });
    }
  }

  @Override
  public List<TrustedNode.Server> servers() {
    return access.dataNodes().stream()
        .<TrustedNode.Server>map(node -> new OfDataNode(node.link(cluster), node.postgres()))
        .toList();
  }

  @Override
  public boolean isAlone() {
    return access.databases().stream()
        .flatMap(database -> access.view(database).stream())
        .allMatch(voter ->
            voter.freshReports(access.now()).stream()
                .allMatch(report -> report.session().node().equals(voter.setup().self())));
  }

  @Override
  public void useKey(MemberKey key) throws IOException {
    certificates.use(key);
  }

  @Override
  public void useAuthority(Authority authority) {
    certificates.use(authority);
  }

  /** No instruction reaches an excluded node, so its standby would serve stale rows for ever. */
  @Override
  public void setExcluded(boolean excluded) {
    if (!excluded && hasStoppedServers) {
      restart.accept("this node has been added to the cluster again");
    }
    for (DataNode node : access.dataNodes()) {
      if (excluded
          && node.report()
              .filter(report -> report.what().postgres().status().answers())
              .isPresent()) {
        try {
          hasStoppedServers = true;
          node.stopper().suspendJobs();
          var _ = node.stopper().stop();
        } catch (InterruptedException stop) {
          Thread.currentThread().interrupt();
        }
      }
    }
  }

  @Override
  public void warn(WarningCode code, Optional<String> problem) {
    access.warn(code, problem);
  }
}
