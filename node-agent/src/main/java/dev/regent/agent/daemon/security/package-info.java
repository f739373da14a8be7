/** The daemon's keys, certificates and passwords, and root's local access to the HTTP API. */
@NullMarked
package dev.regent.agent.daemon.security;

import org.jspecify.annotations.NullMarked;
