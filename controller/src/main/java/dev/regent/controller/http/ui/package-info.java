/**
 * Reads the files of the live page, which shows the cluster's status in a browser, from the jar.
 */
@NullMarked
package dev.regent.controller.http.ui;

import org.jspecify.annotations.NullMarked;
