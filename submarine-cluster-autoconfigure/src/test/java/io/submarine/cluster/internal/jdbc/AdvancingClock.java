package io.submarine.cluster.internal.jdbc;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

import io.submarine.cluster.internal.support.concurrent.Clock;

/** A clock that moves only when a test advances it. */
final class AdvancingClock implements Clock {

	private final AtomicLong nanos = new AtomicLong();

	void advance(Duration duration) {
		this.nanos.addAndGet(duration.toNanos());
	}

	@Override
	public long nanoTime() {
		return this.nanos.get();
	}

	@Override
	public long wallMillis() {
		return Duration.ofNanos(nanoTime()).toMillis();
	}

}
