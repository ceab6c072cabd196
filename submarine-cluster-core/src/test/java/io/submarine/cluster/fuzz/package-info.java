/**
 * Generates malformed input for tests of code that decodes bytes. See
 * {@link io.submarine.cluster.fuzz.Fuzz}.
 */
@NullMarked
package io.submarine.cluster.fuzz;

import org.jspecify.annotations.NullMarked;
