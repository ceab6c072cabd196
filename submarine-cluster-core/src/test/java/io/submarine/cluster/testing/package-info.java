/**
 * What tests of all packages use.
 */
@NullMarked
package io.submarine.cluster.testing;

import org.jspecify.annotations.NullMarked;
