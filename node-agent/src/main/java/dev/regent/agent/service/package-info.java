/**
 * What the daemon's services have in common: their interface, their context and their list. Each
 * service has a subpackage.
 */
@NullMarked
package dev.regent.agent.service;

import org.jspecify.annotations.NullMarked;
