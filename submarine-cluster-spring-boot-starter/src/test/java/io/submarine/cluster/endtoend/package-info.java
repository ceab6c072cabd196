/**
 * The end-to-end test of the quick build. It needs only a JDK, and it uses only the
 * starter and the default settings.
 */
@NullMarked
package io.submarine.cluster.endtoend;

import org.jspecify.annotations.NullMarked;
