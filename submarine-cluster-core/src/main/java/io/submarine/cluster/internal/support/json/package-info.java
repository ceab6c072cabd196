/**
 * JSON serialization for stored values and events. Start reading at {@code CheckedJson},
 * which verifies that each value survives a round trip through JSON before the value is
 * stored or sent. {@code CheckedJson} is thread-safe. It throws an unchecked exception if
 * a value cannot be serialized, cannot be deserialized, or fails the check.
 */
@NullMarked
package io.submarine.cluster.internal.support.json;

import org.jspecify.annotations.NullMarked;
