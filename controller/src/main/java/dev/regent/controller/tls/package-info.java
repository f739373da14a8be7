/**
 * TLS between the nodes of a secured cluster. Each node has its own key and knows the keys of the
 * others. These keys need no certificate authority and never expire, so a wrong clock or a missed
 * renewal cannot split a cluster. See docs/internals/security.md.
 */
@NullMarked
package dev.regent.controller.tls;

import org.jspecify.annotations.NullMarked;
