/** Serves the files of the live page, with the security headers for browsers. */
@NullMarked
package dev.regent.controller.http.ui;

import org.jspecify.annotations.NullMarked;
