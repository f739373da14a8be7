/** Validating PostgreSQL's settings and bringing changes into force. */
@NullMarked
package dev.regent.agent.engine.postgres.settings;

import org.jspecify.annotations.NullMarked;
