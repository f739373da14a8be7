/**
 * Records how long the primary failed to renew its lease or to answer, to help the operator choose
 * a timing profile.
 */
@NullMarked
package dev.regent.agent.service.silence;

import org.jspecify.annotations.NullMarked;
