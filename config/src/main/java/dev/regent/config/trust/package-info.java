/** The nodes, keys and tokens that commands have added to the configuration files or revoked. */
@NullMarked
package dev.regent.config.trust;

import org.jspecify.annotations.NullMarked;
