package dev.regent.protocol.order;

import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.ServerSettings;

/**
 * An {@link Order}, which is an administrator's choice such as the replication mode, with the
 * signature by which a data node attests that an administrator made that choice.
 */
public record SignedOrder(Order order, ServerSettings.Signature signature) {
  /**
   * The signature as the ledger stores it. The value that was signed is not repeated here, because
   * other fields of the ledger's state hold it.
   */
  public record Stored(Order.Subject subject, ServerSettings.Signature signature) {}

  public String text(DatabaseName database) {
    return order.signedText(database, signature.number());
  }
}
