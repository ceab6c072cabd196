package io.submarine.cluster.internal.transport.frame;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;

/**
 * Gives Netty plain arrays, even where it would prefer direct memory. Protobuf and the
 * JDK's TLS work on arrays anyway, and most frames are so small that pooling and tracking
 * their buffers costs more than collecting them.
 */
final class HeapBuffers extends AbstractByteBufAllocator {

	static final HeapBuffers INSTANCE = new HeapBuffers();

	/** TLS needs a buffer of more than this size even for the smallest frame. */
	private static final int POOLED_BYTES = 16 * 1024;

	private HeapBuffers() {
	}

	@Override
	protected ByteBuf newHeapBuffer(int capacity, int maximum) {
		return (capacity < POOLED_BYTES) ? new UnpooledHeapByteBuf(this, capacity, maximum)
				: ByteBufAllocator.DEFAULT.heapBuffer(capacity, maximum);
	}

	@Override
	protected ByteBuf newDirectBuffer(int capacity, int maximum) {
		return newHeapBuffer(capacity, maximum);
	}

	@Override
	public boolean isDirectBufferPooled() {
		return false;
	}

}
