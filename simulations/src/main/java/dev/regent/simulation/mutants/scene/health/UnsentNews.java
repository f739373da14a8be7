package dev.regent.simulation.mutants.scene.health;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.agent.service.notify.core.Announcer;
import dev.regent.agent.service.notify.core.Notification;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.health.NodeHealth;
import dev.regent.protocol.notify.Notifications;
import dev.regent.protocol.notify.Problem;
import dev.regent.protocol.notify.Webhook;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Q7, Q11: the coordinator notifies a webhook that transaction ID wraparound is approaching, and
 * later dies. The next coordinator must send the notification that this problem has ended. It must
 * also send one for a failover that the webhook has not been told about yet.
 */
public final class UnsentNews implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(63);
    var webhook = new Webhook("team", Webhook.Kind.JSON, "https://example.org", Optional.empty());
    cluster.ask(new Command.Notify(new Notifications.Add(webhook), "ann")).runFor(seconds(1));
    Announcer.Step began = watch(takeOver(cluster), new NodeHealth.Ages(1_100_000_000, 0, 0));
    require(began.messages().size() == 1, "half of the transaction IDs are worth a message");
    cluster
        .ask(
            new Command.Notify(new Notifications.Sent(began.next().toRecord(new TreeMap<>())), "w"))
        .runFor(seconds(1));

    cluster
        .killPostmaster(A, false)
        .expectPrimary(B, seconds(15))
        .settle()
        .powerOff(W)
        .runFor(seconds(10));
    Announcer next = takeOver(cluster);
    require(next.isNews(cluster.state().lastPromoted().orElseThrow()), "the failover is announced");
    require(
        watch(next, new NodeHealth.Ages(0, 0, 0)).messages().stream()
            .map(Notification::id)
            .toList()
            .equals(List.of(began.messages().getFirst().id() + "-ended")),
        "the problem's end is announced");
  }

  private static Announcer takeOver(Cluster cluster) {
    return Announcer.from(
        "orders", cluster.state().notifications().orElseThrow().announced(), MonotonicTime.ZERO);
  }

  private static Announcer.Step watch(Announcer announcer, NodeHealth.Ages ages) {
    List<Announcer.Finding> found =
        ages.needsWarning()
            ? List.of(
                new Announcer.Finding(new Problem("wraparound", Optional.of(A), false), "old"))
            : List.of();
    return announcer
        .see(found, MonotonicTime.ZERO)
        .next()
        .see(found, MonotonicTime.ZERO.plus(seconds(4)));
  }
}
