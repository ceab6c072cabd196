package io.submarine.cluster.internal.actuator.metrics;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.search.Search;
import org.jspecify.annotations.Nullable;

/** Registers meters with common tags and a common unit. */
public record Meters(MeterRegistry registry, Tags tags, @Nullable String unit) {

	static final String PREFIX = "submarine.cluster.";

	public Meters(MeterRegistry registry, Tags tags) {
		this(registry, tags, null);
	}

	Meters with(String tag, String value) {
		return new Meters(this.registry, this.tags.and(tag, value), this.unit);
	}

	Meters bytes() {
		return new Meters(this.registry, this.tags, "bytes");
	}

	/**
	 * Returns the lookup of a meter for each constant of an enum.
	 * @param initial the constants whose meters are registered before their first use
	 */
	<E extends Enum<E>, M> Function<E, M> each(String tag, List<E> initial, Function<Meters, M> meter) {
		Map<E, M> meters = new ConcurrentHashMap<>();
		Function<E, M> register = (value) -> meter.apply(with(tag, value.name()));
		initial.forEach((value) -> meters.put(value, register.apply(value)));
		return (value) -> meters.computeIfAbsent(value, register);
	}

	void gauge(String name, String description, DoubleSupplier value) {
		Gauge.builder(PREFIX + name, value::getAsDouble)
			.tags(this.tags)
			.baseUnit(this.unit)
			.description(description)
			.register(this.registry);
	}

	/**
	 * Keeps meters for the current values of a tag, and removes the meters of former
	 * values, which would otherwise add time series without a limit.
	 * @param names the prefix of the names of the meters
	 * @param bound the values that have meters, which this method updates
	 */
	<V> void follow(String names, String tag, Set<V> bound, Collection<V> current, BiConsumer<Meters, V> bind) {
		for (V former : bound.stream().filter((value) -> !current.contains(value)).toList()) {
			bound.remove(former);
			Search.in(this.registry)
				.name((name) -> name.startsWith(PREFIX + names))
				.tags(this.tags.and(tag, former.toString()))
				.meters()
				.forEach(this.registry::remove);
		}
		current.stream().filter(bound::add).forEach((value) -> bind.accept(with(tag, value.toString()), value));
	}

	/**
	 * Registers a time gauge. The gauge reports NaN while the supplier returns
	 * {@code null}.
	 */
	void time(String name, String description, Supplier<@Nullable Duration> value) {
		TimeGauge.builder(PREFIX + name, () -> {
			Duration duration = value.get();
			return (duration != null) ? duration.toNanos() : Double.NaN;
		}, TimeUnit.NANOSECONDS).tags(this.tags).description(description).register(this.registry);
	}

	/**
	 * Registers a counter that reads its value from a count maintained by another
	 * component.
	 */
	public void count(String name, String description, DoubleSupplier value) {
		// Micrometer holds only a weak reference to the state object. The lambda
		// captures the supplier so that it is not garbage collected.
		FunctionCounter.builder(PREFIX + name, value, (same) -> value.getAsDouble())
			.tags(this.tags)
			.baseUnit(this.unit)
			.description(description)
			.register(this.registry);
	}

	Counter counter(String name, String description) {
		return Counter.builder(PREFIX + name).tags(this.tags).description(description).register(this.registry);
	}

	DistributionSummary summary(String name, String description) {
		return DistributionSummary.builder(PREFIX + name)
			.tags(this.tags)
			.description(description)
			.register(this.registry);
	}

	Timer timer(String name, String description) {
		return Timer.builder(PREFIX + name).tags(this.tags).description(description).register(this.registry);
	}

	/**
	 * Registers a timer that publishes a percentile histogram. The minimum and maximum
	 * expected values limit the histogram to a few dozen buckets.
	 */
	Timer histogram(String name, String description) {
		return Timer.builder(PREFIX + name)
			.tags(this.tags)
			.description(description)
			.publishPercentileHistogram()
			.minimumExpectedValue(Duration.ofNanos(100_000))
			.maximumExpectedValue(Duration.ofSeconds(10))
			.register(this.registry);
	}

}
