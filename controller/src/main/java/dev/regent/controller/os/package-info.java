/** Support for starting other programs. */
@NullMarked
package dev.regent.controller.os;

import org.jspecify.annotations.NullMarked;
