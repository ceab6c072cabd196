package io.submarine.cluster.internal.server.read;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.submarine.cluster.internal.protocol.Refusal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A read that waits for a new enough state. It ends once: it proceeds, or is refused. */
public final class PendingRead {

	private static final Logger logger = LoggerFactory.getLogger(PendingRead.class);

	private final long deadlineNanos;

	private final Runnable onReady;

	private final Consumer<Refusal> onRefused;

	private final AtomicBoolean ended = new AtomicBoolean();

	/**
	 * Creates a read that waits until a deadline.
	 * @param deadlineNanos until when the caller waits, by {@link System#nanoTime}
	 * @param onReady reads; must not block
	 * @param onRefused receives the reason if the state does not become new enough
	 */
	public PendingRead(long deadlineNanos, Runnable onReady, Consumer<Refusal> onRefused) {
		this.deadlineNanos = deadlineNanos;
		this.onReady = onReady;
		this.onRefused = onRefused;
	}

	/** A read that, when it proceeds, makes this one wait for something else. */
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
				logger.error("The outcome of a read could not be reported to its caller", ex);
			}
		}
	}

}
