package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.Objects;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.support.concurrent.Clock;

/**
 * Measures for how long one kind of work has been failing or hanging. One thread at a
 * time reports, and any thread can read.
 */
final class Trouble {

	private final Clock clock;

	private volatile @Nullable Long sinceNanos;

	private volatile @Nullable String cause;

	Trouble(Clock clock) {
		this.clock = clock;
	}

	void attempting() {
		if (this.sinceNanos == null) {
			this.sinceNanos = this.clock.nanoTime();
		}
	}

	void succeeded() {
		this.sinceNanos = null;
		this.cause = null;
	}

	void failed(String message) {
		this.cause = message;
	}

	boolean hasFailed() {
		return this.cause != null;
	}

	/**
	 * Returns the time since the first attempt that has not been followed by a success.
	 */
	Duration duration() {
		Long since = this.sinceNanos;
		return Duration.ofNanos((since != null) ? this.clock.nanoTime() - since : 0);
	}

	boolean lastsLongerThan(Duration limit) {
		return duration().compareTo(limit) > 0;
	}

	String cause() {
		return Objects.requireNonNullElse(this.cause, "The database is not responding.");
	}

}
