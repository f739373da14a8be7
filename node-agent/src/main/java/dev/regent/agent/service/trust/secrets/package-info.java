/** The passwords and the authority of a rotation, and the files that hold them. */
@NullMarked
package dev.regent.agent.service.trust.secrets;

import org.jspecify.annotations.NullMarked;
