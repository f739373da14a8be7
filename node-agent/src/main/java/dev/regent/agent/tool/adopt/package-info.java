/**
 * Adopts a running PostgreSQL server ({@code regent adopt}), and hands it back ({@code regent
 * release}).
 */
@NullMarked
package dev.regent.agent.tool.adopt;

import org.jspecify.annotations.NullMarked;
