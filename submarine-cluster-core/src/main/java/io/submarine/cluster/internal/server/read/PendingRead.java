package io.submarine.cluster.internal.server.read;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.slf4j.Logger;

/**
 * A read that is waiting until the server's state is recent enough. The read completes
 * only once, either by proceeding or by being rejected.
 */
public final class PendingRead {

	private static final Logger logger = Loggers.get(PendingRead.class);

	private final long deadlineNanos;

	private final Runnable onReady;

	private final Consumer<Refusal> onRefused;

	private final AtomicBoolean ended = new AtomicBoolean();

	/**
	 * Creates a read that waits until the given deadline.
	 * @param deadlineNanos the time at which the caller stops waiting, in terms of
	 * {@link System#nanoTime}
	 * @param onReady performs the read, and must not block
	 * @param onRefused receives the reason if the read is rejected before the state is
	 * recent enough
	 */
	public PendingRead(long deadlineNanos, Runnable onReady, Consumer<Refusal> onRefused) {
		this.deadlineNanos = deadlineNanos;
		this.onReady = onReady;
		this.onRefused = onRefused;
	}

	/**
	 * Returns a new read that represents an earlier waiting stage. When the returned read
	 * proceeds, this read is passed to the given condition to wait further. When the
	 * returned read is rejected, this read is rejected too.
	 */
	PendingRead thenAwait(Consumer<PendingRead> condition) {
		return new PendingRead(this.deadlineNanos, () -> condition.accept(this), this::refuse);
	}

	boolean isLate(long nowNanos) {
		return this.deadlineNanos - nowNanos < 0;
	}

	boolean hasEnded() {
		return this.ended.get();
	}

	public void proceed() {
		end(this.onReady);
	}

	public void refuse(Refusal refusal) {
		end(() -> this.onRefused.accept(refusal));
	}

	private void end(Runnable step) {
		if (this.ended.compareAndSet(false, true)) {
			try {
				step.run();
			}
			catch (RuntimeException ex) {
				logger.error("Failed to deliver the result of a read to its caller", ex);
			}
		}
	}

}
