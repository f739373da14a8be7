/** Does the work that the ledger's restore asks of this node, and reports the result. */
@NullMarked
package dev.regent.agent.service.restore;

import org.jspecify.annotations.NullMarked;
