/**
 * Checks and prepares an upgrade of PostgreSQL on a data node, and does the work that follows it.
 */
@NullMarked
package dev.regent.agent.service.upgrade;

import org.jspecify.annotations.NullMarked;
