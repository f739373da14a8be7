/** Times, sizes and reasons as they are written for people. */
@NullMarked
package dev.regent.controller.http.view.text;

import org.jspecify.annotations.NullMarked;
