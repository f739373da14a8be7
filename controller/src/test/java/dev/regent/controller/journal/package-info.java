/** Tests of the production package with the same name. */
@NullMarked
package dev.regent.controller.journal;

import org.jspecify.annotations.NullMarked;
