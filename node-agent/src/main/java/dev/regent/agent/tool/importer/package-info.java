/** Converts Patroni's configuration files to Regent's, for {@code regent import}. */
@NullMarked
package dev.regent.agent.tool.importer;

import org.jspecify.annotations.NullMarked;
