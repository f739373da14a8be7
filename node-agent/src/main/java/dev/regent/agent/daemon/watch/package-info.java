/**
 * The daemon's small background services, each of which checks one condition or forwards one kind
 * of report.
 */
@NullMarked
package dev.regent.agent.daemon.watch;

import org.jspecify.annotations.NullMarked;
