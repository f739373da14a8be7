/**
 * What the searches share: the participants, their messages, the steps of a voter and the bounds.
 */
@NullMarked
package dev.regent.simulation.search.model;

import org.jspecify.annotations.NullMarked;
