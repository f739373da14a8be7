/**
 * The engine for openGauss. It manages a primary and its standbys through the {@code replconninfo}
 * settings, in which openGauss lists a server's replication peers, without the openGauss cluster
 * manager.
 *
 * <p>It has been tested only against an imitation of openGauss that is built on PostgreSQL, never
 * against openGauss itself. It is based on the source of openGauss-server 7.0.0-RC2 (7e1fc94a), and
 * each class names the functions that it relies on.
 *
 * <p>openGauss keeps its timeline when it is promoted. It instead writes a <i>term</i>, a number
 * chosen by the caller of the promotion, into every WAL record. Regent uses that number as the
 * timeline (S5). It is unrelated to the term of a ledger leader.
 */
@NullMarked
package dev.regent.agent.engine.opengauss;

import org.jspecify.annotations.NullMarked;
