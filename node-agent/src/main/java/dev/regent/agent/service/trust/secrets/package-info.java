/**
 * The passwords and the certificate authority that {@code regent security rotate} replaces, and the
 * files that hold them.
 */
@NullMarked
package dev.regent.agent.service.trust.secrets;

import org.jspecify.annotations.NullMarked;
