/** Reads the files of the live page from the jar. */
@NullMarked
package dev.regent.controller.http.ui;

import org.jspecify.annotations.NullMarked;
