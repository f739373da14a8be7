/**
 * Keeps values from being read as syntax. {@link dev.regent.agent.sql.Quote} knows how PostgreSQL
 * and its tools quote a value, and {@link dev.regent.agent.sql.Sql} is a statement that consists of
 * constant text and quoted values only.
 */
@NullMarked
package dev.regent.agent.sql;

import org.jspecify.annotations.NullMarked;
