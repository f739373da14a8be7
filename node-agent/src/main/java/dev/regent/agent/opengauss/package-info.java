/**
 * The engine for openGauss: a primary and standbys by {@code replconninfo}, without its cluster
 * manager.
 *
 * <p>It was run against a stand-in, never against openGauss. Its facts are from the source of
 * openGauss-server 7.0.0-RC2 (7e1fc94a); the class that builds on one names the function.
 *
 * <p>openGauss stays on its timeline when it is promoted. It stamps a <i>term</i> into every WAL
 * record instead, which the caller of a promotion chooses: that is what the ledger calls the
 * timeline (S5).
 */
@NullMarked
package dev.regent.agent.opengauss;

import org.jspecify.annotations.NullMarked;
