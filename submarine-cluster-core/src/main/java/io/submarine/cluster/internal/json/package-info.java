/**
 * The JSON of stored values and events: {@code CheckedJson} writes only what it can read
 * back. Thread-safe. A value that fails is an unchecked exception.
 */
@NullMarked
package io.submarine.cluster.internal.json;

import org.jspecify.annotations.NullMarked;
