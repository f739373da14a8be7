/** Probes a PostgreSQL server or a pooler directly while its node's daemon sends no reports. */
@NullMarked
package dev.regent.agent.service.pooler.probe;

import org.jspecify.annotations.NullMarked;
