/** The pooler's virtual address (E1): which data node holds it, and how that node does so. */
@NullMarked
package dev.regent.agent.service.pooler.address;

import org.jspecify.annotations.NullMarked;
