package io.submarine.cluster.internal.integration.session;

import java.io.ByteArrayOutputStream;

import io.submarine.cluster.internal.protocol.RequestLimits;

/**
 * Abandons an attribute before it fills the heap. An attribute that is only somewhat too
 * large is left to the store, which reports the size of the whole session.
 */
final class BoundedBuffer extends ByteArrayOutputStream {

	@Override
	public synchronized void write(byte[] bytes, int offset, int length) {
		if (length > 4 * RequestLimits.VALUE_BYTES - size()) {
			throw new IllegalArgumentException(
					"it exceeds the limit of %s bytes for a session".formatted(RequestLimits.VALUE_BYTES));
		}
		super.write(bytes, offset, length);
	}

}
