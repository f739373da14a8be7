/** Carries out the ledger's backup plan on a data node, independently of role changes. */
@NullMarked
package dev.regent.agent.service.backup;

import org.jspecify.annotations.NullMarked;
