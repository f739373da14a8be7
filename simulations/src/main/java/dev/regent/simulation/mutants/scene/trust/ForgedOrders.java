package dev.regent.simulation.mutants.scene.trust;

import static dev.regent.simulation.mutants.scene.SceneKit.require;

import dev.regent.agent.service.order.AcceptedOrders;
import dev.regent.controller.ledger.Genesis;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.Voter;
import dev.regent.protocol.event.OrderEvent;
import dev.regent.protocol.notify.Webhook;
import dev.regent.protocol.order.Order;
import dev.regent.protocol.order.SignedOrder;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.StateChange;
import dev.regent.protocol.witness.WitnessPlan;
import dev.regent.simulation.mutants.Directed;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * W3: a compromised witness is the leader, and writes forged and replayed orders to the ledger. The
 * data nodes must not accept them.
 */
public final class ForgedOrders implements Directed {
  private static final String GENUINE = "genuine";
  private static final NodeId W = new NodeId("w");
  private static final Order HOOKED =
      new Order.Webhooks(
          List.of(
              new Webhook(
                  "team", Webhook.Kind.JSON, "https://chat.example.com", Optional.empty())));
  private static final Order UNHOOKED = new Order.Webhooks(List.of());

  @Override
  public void play() {
    DatabaseState start = formed(ProtectionMode.AVAILABILITY);
    AcceptedOrders first = AcceptedOrders.first(start);
    AcceptedOrders added = after(first, signed(start, HOOKED, 1, GENUINE));
    require(webhooks(added).equals(HOOKED), "a signed order is accepted");
    require(
        webhooks(after(added, signed(start, UNHOOKED, 2, "forged"))).equals(HOOKED),
        "a witness removes no webhook");
    AcceptedOrders removed = after(added, signed(start, UNHOOKED, 2, GENUINE));
    require(
        webhooks(after(removed, signed(start, HOOKED, 1, GENUINE))).equals(UNHOOKED),
        "a removed webhook stays removed");
    require(
        !first.allowsRelay(new WitnessPlan(W, WitnessPlan.DEFAULT_PORT, WitnessPlan.LARGEST_BYTES)),
        "a witness gets no WAL unless an administrator has ordered that");
    require(
        first.allows(SyncRule.NONE, Optional.of(start), 1),
        "a primary in availability mode may continue alone");
    require(
        !first.allows(SyncRule.NONE, Optional.of(formed(ProtectionMode.PERFORMANCE)), 1),
        "a witness does not set performance mode");
    DatabaseState strict = formed(ProtectionMode.PROTECTION);
    require(
        !after(AcceptedOrders.first(strict), strict).allows(SyncRule.NONE, Optional.of(strict), 1),
        "a primary in protection mode never commits alone");
  }

  private static DatabaseState formed(ProtectionMode mode) {
    return Genesis.of(
            List.of(new Voter(W, new Incarnation(1), "machine")),
            "hash",
            mode,
            Duration.ofSeconds(3))
        .state();
  }

  private static DatabaseState signed(
      DatabaseState state, Order order, long number, String signature) {
    var signed = new SignedOrder(order, new ServerSettings.Signature(number, signature));
    return StateChange.apply(state, Genesis.REVISION, new OrderEvent.Restated(signed, "ann"));
  }

  private static AcceptedOrders after(AcceptedOrders own, DatabaseState ledger) {
    return own.after(ledger, signed -> signed.signature().value().equals(GENUINE));
  }

  private static Order webhooks(AcceptedOrders own) {
    return own.of(Order.Subject.WEBHOOKS).order();
  }
}
