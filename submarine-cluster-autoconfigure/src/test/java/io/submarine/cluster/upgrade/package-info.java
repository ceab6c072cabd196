/**
 * Starts this build on the data that an earlier release has stored. The README in
 * {@code src/test/resources/releases} describes that data, and how to record it.
 */
@NullMarked
package io.submarine.cluster.upgrade;

import org.jspecify.annotations.NullMarked;
