package dev.regent.protocol.order;

import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.ServerSettings;

/** An {@link Order} with a data node's confirmation that an administrator has given it. */
public record SignedOrder(Order order, ServerSettings.Signature signature) {
  /**
   * The signature as the ledger stores it. The order's value is stored in other fields of the
   * state.
   */
  public record Stored(Order.Subject subject, ServerSettings.Signature signature) {}

  public String text(DatabaseName database) {
    return order.signedText(database, signature.number());
  }
}
