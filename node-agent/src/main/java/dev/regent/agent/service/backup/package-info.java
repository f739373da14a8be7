/** Carries out the ledger's backup plan on a data node, apart from all work on roles. */
@NullMarked
package dev.regent.agent.service.backup;

import org.jspecify.annotations.NullMarked;
