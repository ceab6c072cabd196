/**
 * JSON serialization for stored values and events. Start reading at {@code CheckedJson},
 * which verifies that each value survives a round trip through JSON before the value is
 * stored or sent. {@code RoundTrip} performs that round trip, unless {@code PlainValues}
 * can prove its result. {@code ExactReads} prevents a read from changing a value. When a
 * value is changed, {@code UnknownProperties} and {@code JsonMerge} keep the properties
 * that the caller's class does not know. {@code MessageTypes} recognizes topic messages
 * of an unrelated class. {@code UnreadableValueException} keeps the content of values out
 * of messages. {@code CheckedJson} is thread-safe. It throws an unchecked exception if a
 * value cannot be serialized, cannot be deserialized, or fails the check.
 */
@NullMarked
package io.submarine.cluster.internal.support.json;

import org.jspecify.annotations.NullMarked;
