/** Divides PostgreSQL's connections among the poolers' machines, ports and pools. */
@NullMarked
package dev.regent.agent.service.pooler.budget;

import org.jspecify.annotations.NullMarked;
