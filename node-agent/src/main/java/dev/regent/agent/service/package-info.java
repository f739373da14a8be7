/** What the daemon's services have in common: their interface, their context and their list. */
@NullMarked
package dev.regent.agent.service;

import org.jspecify.annotations.NullMarked;
