/**
 * Keeps values from being read as syntax. {@link dev.regent.agent.engine.sql.Quote} knows how
 * PostgreSQL and its tools quote a value, and {@link dev.regent.agent.engine.sql.Sql} is a
 * statement that consists of constant text and quoted values only.
 */
@NullMarked
package dev.regent.agent.engine.sql;

import org.jspecify.annotations.NullMarked;
