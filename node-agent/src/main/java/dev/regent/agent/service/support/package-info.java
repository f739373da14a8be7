/** Collects what is needed to diagnose a problem, for {@code regent support-bundle}. */
@NullMarked
package dev.regent.agent.service.support;

import org.jspecify.annotations.NullMarked;
