package io.submarine.cluster.internal.transport.guard;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.transport.frame.DisconnectException;

/**
 * Limits the memory that the partially received frames of all connections occupy, and the
 * time that one connection may take to complete such a frame. All methods run on the
 * event loop of that connection.
 */
final class IncompleteFrameGuard {

	/**
	 * The size up to which a frame is exempt. A client that sends only small frames, such
	 * as heartbeats, is thus not disconnected because other clients send large ones.
	 */
	private static final int SMALL_BYTES = 16 * 1024;

	private final Channel channel;

	private final PortLimits limits;

	private final AtomicLong bytesOfAll;

	private final BooleanSupplier isPeer;

	private final Consumer<DisconnectException> reject;

	private int bytes;

	private @Nullable Future<?> timeout;

	IncompleteFrameGuard(Channel channel, PortLimits limits, AtomicLong bytesOfAll, BooleanSupplier isPeer,
			Consumer<DisconnectException> reject) {
		this.channel = channel;
		this.limits = limits;
		this.bytesOfAll = bytesOfAll;
		this.isPeer = isPeer;
		this.reject = reject;
	}

	/** Records the memory for the current frame, or 0 once it is gone. */
	void update(int capacity) {
		int counted = (capacity > SMALL_BYTES) ? capacity : 0;
		if (counted == this.bytes) {
			return;
		}
		long ofAll = this.bytesOfAll.addAndGet((long) counted - this.bytes);
		this.bytes = counted;
		if (counted == 0) {
			if (this.timeout != null) {
				this.timeout.cancel(false);
				this.timeout = null;
			}
		}
		else if (ofAll > this.limits.incompleteBytesOfAll() && !this.isPeer.getAsBoolean()) {
			this.reject.accept(DisconnectException
				.violation("sent a large frame while the incomplete frames of all connections exceeded %s bytes"
					.formatted(this.limits.incompleteBytesOfAll())));
		}
		else if (this.timeout == null) {
			long millis = this.limits.frame().toMillis();
			this.timeout = this.channel.eventLoop()
				.schedule(
						() -> this.reject.accept(DisconnectException
							.violation("did not finish sending a frame within " + millis + " ms")),
						millis, TimeUnit.MILLISECONDS);
		}
	}

}
