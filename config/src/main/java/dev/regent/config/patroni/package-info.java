/** Patroni's syntax for values, which its configuration files and its REST API share. */
@NullMarked
package dev.regent.config.patroni;

import org.jspecify.annotations.NullMarked;
