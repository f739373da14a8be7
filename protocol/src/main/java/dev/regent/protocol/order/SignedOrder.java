package dev.regent.protocol.order;

import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.ServerSettings;

/** An order with a data node's confirmation that an administrator has given it. */
public record SignedOrder(Order order, ServerSettings.Signature signature) {
  /** What the ledger stores. The order itself is in the state's other components. */
  public record Stored(Order.Subject subject, ServerSettings.Signature signature) {}

  public String text(DatabaseName database) {
    return order.signedText(database, signature.number());
  }
}
