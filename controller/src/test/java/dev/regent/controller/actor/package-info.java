/** Tests of the production package with the same name. */
@NullMarked
package dev.regent.controller.actor;

import org.jspecify.annotations.NullMarked;
