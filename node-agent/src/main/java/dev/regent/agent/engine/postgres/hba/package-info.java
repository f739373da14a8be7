/** The text of {@code pg_hba.conf}: reading, parsing and writing its rules. */
@NullMarked
package dev.regent.agent.engine.postgres.hba;

import org.jspecify.annotations.NullMarked;
