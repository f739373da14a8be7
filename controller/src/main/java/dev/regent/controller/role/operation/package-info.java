/** Decides whether an operation may start while others are running, and determines its outcome. */
@NullMarked
package dev.regent.controller.role.operation;

import org.jspecify.annotations.NullMarked;
