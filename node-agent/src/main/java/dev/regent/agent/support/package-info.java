/** Collects what is needed to diagnose a problem, for {@code regent support-bundle}. */
@NullMarked
package dev.regent.agent.support;

import org.jspecify.annotations.NullMarked;
