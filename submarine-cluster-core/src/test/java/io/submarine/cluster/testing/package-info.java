/** Utilities that are shared by the tests of all packages. */
@NullMarked
package io.submarine.cluster.testing;

import org.jspecify.annotations.NullMarked;
