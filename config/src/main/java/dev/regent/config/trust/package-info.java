/**
 * The trust list, which records the nodes, keys and tokens that commands have added or revoked, and
 * which is applied on top of the configuration files.
 */
@NullMarked
package dev.regent.config.trust;

import org.jspecify.annotations.NullMarked;
