package io.submarine.cluster.internal.transport;

import java.util.concurrent.atomic.AtomicInteger;

import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;

import io.submarine.cluster.internal.transport.frame.FrameEncoder.Batch;
import io.submarine.cluster.internal.transport.frame.FrameType;
import io.submarine.cluster.internal.transport.frame.OutgoingFrame;

/** Counts the writes of a client that contain requests. */
@Sharable
class CountingWrites extends ChannelOutboundHandlerAdapter {

	private final AtomicInteger sent = new AtomicInteger();

	private final AtomicInteger largestSent = new AtomicInteger();

	TransportSettings settings() {
		return TappedSecurity.tap(TransportSettings.DEFAULT, (server) -> this);
	}

	int sent() {
		return this.sent.get();
	}

	int largestSent() {
		return this.largestSent.get();
	}

	void reset() {
		this.sent.set(0);
	}

	@Override
	public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
		if (message instanceof Batch batch
				&& batch.frames().stream().anyMatch((frame) -> frame.type() == FrameType.CALL)) {
			this.sent.incrementAndGet();
			this.largestSent.accumulateAndGet(batch.frames().stream().mapToInt(OutgoingFrame::bytes).sum(), Math::max);
		}
		var _ = context.write(message, promise);
	}

}
