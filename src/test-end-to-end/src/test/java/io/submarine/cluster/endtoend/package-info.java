/**
 * The end-to-end test of the quick build. It needs only a JDK, and it uses only the
 * starter, a shared secret and otherwise the default settings.
 */
@NullMarked
package io.submarine.cluster.endtoend;

import org.jspecify.annotations.NullMarked;
