package dev.regent.protocol.event;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import dev.regent.protocol.order.SignedOrder;

/**
 * Stores a data node's signature of an {@code Order}, which is an administrator's choice that a
 * witness must not be able to forge (W3).
 */
@JsonSubTypes({
  @JsonSubTypes.Type(value = OrderEvent.Signed.class, name = "order-signed"),
  @JsonSubTypes.Type(value = OrderEvent.Restated.class, name = "order-restated")
})
public sealed interface OrderEvent extends LedgerEvent.OfOrders {
  SignedOrder signed();

  /**
   * An administrator's change, such as a new replication mode, with the signed value that results
   * from it.
   */
  record Signed(LedgerEvent change, SignedOrder signed) implements OrderEvent {}

  /**
   * An order that is already in the ledger gets a new signature, as when the certificate authority
   * is replaced. Its value does not change.
   */
  record Restated(SignedOrder signed, String by) implements OrderEvent {}
}
