/** Records how long the primary was silent, as evidence for the choice of a profile. */
@NullMarked
package dev.regent.agent.service.silence;

import org.jspecify.annotations.NullMarked;
