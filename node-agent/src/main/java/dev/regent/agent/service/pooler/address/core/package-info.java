/** Decides which data node holds the address of the pooler (E1). Everything here is pure. */
@NullMarked
package dev.regent.agent.service.pooler.address.core;

import org.jspecify.annotations.NullMarked;
