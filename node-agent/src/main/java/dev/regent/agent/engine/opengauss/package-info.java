/**
 * The engine for openGauss. It manages a primary and its standbys through {@code replconninfo},
 * without the openGauss cluster manager.
 *
 * <p>It has been tested only against a stand-in, never against openGauss itself. It is based on the
 * source of openGauss-server 7.0.0-RC2 (7e1fc94a), and each class names the functions that it
 * relies on.
 *
 * <p>openGauss keeps its timeline when it is promoted. It instead writes a <i>term</i>, chosen by
 * the caller of the promotion, into every WAL record. The ledger uses that term as the timeline
 * (S5).
 */
@NullMarked
package dev.regent.agent.engine.opengauss;

import org.jspecify.annotations.NullMarked;
