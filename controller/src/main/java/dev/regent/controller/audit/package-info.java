/** The log of commands and refused logins. */
@NullMarked
package dev.regent.controller.audit;

import org.jspecify.annotations.NullMarked;
