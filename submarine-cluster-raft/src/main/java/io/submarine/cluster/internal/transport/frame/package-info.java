/**
 * The wire format of the cluster port, and the socket that reads and writes it.
 * <p>
 * After authentication, both sides send only <em>frames</em>. A frame consists of the
 * length of its payload (4 bytes), a
 * {@linkplain io.submarine.cluster.internal.transport.frame.FrameType type} (1 byte), an
 * ID (8 bytes), a protobuf message as its payload, and a CRC32C of all these (4 bytes).
 * The first frame in each direction is a greeting, in which the two sides agree on a
 * version of the protocol. The layout of a greeting must therefore never change, and a
 * later release may use a new type of frame only after agreeing on a later version.
 * <p>
 * Start reading at {@link io.submarine.cluster.internal.transport.frame.FrameSocket}. All
 * code runs on the event loop of the connection. Any violation of the format closes the
 * connection with a
 * {@link io.submarine.cluster.internal.transport.frame.DisconnectException}.
 */
@NullMarked
package io.submarine.cluster.internal.transport.frame;

import org.jspecify.annotations.NullMarked;
