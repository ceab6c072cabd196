/**
 * Hostile input, for the tests of all that decodes bytes: see
 * {@link io.submarine.cluster.fuzz.Fuzz}.
 */
@NullMarked
package io.submarine.cluster.fuzz;

import org.jspecify.annotations.NullMarked;
