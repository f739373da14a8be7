/** Tests of the production package with the same name. */
@NullMarked
package dev.regent.controller.serialization;

import org.jspecify.annotations.NullMarked;
