package io.submarine.cluster.internal.actuator.metrics;

import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * Reuses a value for a short time, so that the gauges of one scrape share the work of
 * collecting it, and report consistent numbers. This class is thread-safe.
 */
final class Recent<T> {

	private final Supplier<T> source;

	private final Duration maxAge;

	private final LongSupplier clock;

	private volatile @Nullable Sample<T> latest;

	Recent(Supplier<T> source, Duration maxAge, LongSupplier clock) {
		this.source = source;
		this.maxAge = maxAge;
		this.clock = clock;
	}

	T get() {
		long now = this.clock.getAsLong();
		Sample<T> sample = this.latest;
		if (sample == null || now - sample.nanos() >= this.maxAge.toNanos()) {
			sample = new Sample<>(this.source.get(), now);
			this.latest = sample;
		}
		return sample.value();
	}

	private record Sample<T>(T value, long nanos) {
	}

}
