/** Event payloads for testing the class path scan. */
@NullMarked
package io.submarine.cluster.autoconfigure.events;

import org.jspecify.annotations.NullMarked;
