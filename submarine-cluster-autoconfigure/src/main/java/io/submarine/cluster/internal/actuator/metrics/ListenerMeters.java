package io.submarine.cluster.internal.actuator.metrics;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import io.submarine.cluster.internal.event.ClusterEventListeners.ListenerObserver;
import io.submarine.cluster.internal.event.ClusterEventListeners.SkipReason;

/** The meters of one event listener. */
final class ListenerMeters implements ListenerObserver {

	private final Timer delivered;

	private final Timer failed;

	private final Counter retries;

	private final Counter deadLetters;

	private final Counter gaps;

	private final Function<SkipReason, Counter> skipped;

	ListenerMeters(Meters meters, LongSupplier lag) {
		this.delivered = attempts(meters, "DELIVERED");
		this.failed = attempts(meters, "FAILED");
		this.retries = meters.counter("listener.retries",
				"Number of times that the event listener was retried after a failure");
		this.deadLetters = meters.counter("listener.dead.letters",
				"Number of events that were published as dead letters because the listener failed on "
						+ "every attempt");
		this.gaps = meters.counter("listener.gaps",
				"Number of times that the event listener missed changes because the change feed no "
						+ "longer retained them");
		this.skipped = meters.each("reason", List.of(SkipReason.values()), (tagged) -> tagged
			.counter("listener.skipped", "Number of events that the listener skipped, by reason"));
		meters.gauge("listener.lag", "Number of changes by which the event listener lags behind the cluster",
				lag::getAsLong);
	}

	private static Timer attempts(Meters meters, String outcome) {
		return meters.with("outcome", outcome)
			.timer("listener.attempts", "Duration of event listener invocations, by outcome");
	}

	@Override
	public void delivered(long nanos) {
		this.delivered.record(nanos, TimeUnit.NANOSECONDS);
	}

	@Override
	public void failed(long nanos) {
		this.failed.record(nanos, TimeUnit.NANOSECONDS);
	}

	@Override
	public void retried() {
		this.retries.increment();
	}

	@Override
	public void deadLettered() {
		this.deadLetters.increment();
	}

	@Override
	public void skipped(SkipReason reason) {
		this.skipped.apply(reason).increment();
	}

	@Override
	public void gap() {
		this.gaps.increment();
	}

}
