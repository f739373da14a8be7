/**
 * The interface of the daemon's background services, the context that they may use, and the list of
 * running services. Each service has a subpackage.
 */
@NullMarked
package dev.regent.agent.service;

import org.jspecify.annotations.NullMarked;
