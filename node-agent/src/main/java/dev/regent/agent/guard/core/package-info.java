/**
 * The guard's decisions: arming, promoting, firing at the deadline and pausing (H3, V7, H6). This
 * package is pure. The guard process and the simulator both call {@link
 * dev.regent.agent.guard.core.GuardRules#decide}.
 */
@NullMarked
package dev.regent.agent.guard.core;

import org.jspecify.annotations.NullMarked;
