package io.submarine.cluster.internal.actuator.metrics;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

import io.submarine.cluster.internal.protocol.TaskType;
import io.submarine.cluster.internal.stats.MonitoredServer;
import io.submarine.cluster.internal.stats.ReplicaView;

/**
 * The meters of each type of tasks. They read the server's own copy of the data, so a
 * scrape sends no request, and a type is reported even if it has no worker.
 */
final class TaskMeters {

	private static final long MAX_AGE = TimeUnit.SECONDS.toNanos(1);

	private final MonitoredServer server;

	private final Meters meters;

	private final LongSupplier clock;

	/** The counts for which meters exist. Only {@link MeterUpdates} accesses them. */
	private Map<String, TaskType> bound = Map.of();

	/** Lets the gauges of one scrape share the work of counting. */
	private volatile Counts counts;

	TaskMeters(MonitoredServer server, Meters meters, LongSupplier clock) {
		this.server = server;
		this.meters = meters;
		this.clock = clock;
		this.counts = new Counts(Map.of(), clock.getAsLong() - MAX_AGE);
	}

	/**
	 * Adds the meters of new types, and removes those of types that have neither tasks
	 * nor workers.
	 */
	void bindTypes() {
		Map<String, TaskType> types = types();
		if (!types.equals(this.bound)) {
			types.keySet().stream().filter((type) -> !this.bound.containsKey(type)).forEach(this::bind);
			this.bound.keySet()
				.stream()
				.filter((type) -> !types.containsKey(type))
				.forEach((type) -> List.of("tasks.waiting", "tasks.running", "tasks.failed", "tasks.overdue")
					.forEach(this.meters.with("type", type)::remove));
		}
		this.bound = types;
	}

	private void bind(String type) {
		Meters typed = this.meters.with("type", type);
		typed.gauge("tasks.waiting", "Number of tasks that are neither running nor failed",
				() -> read(type).getWaiting());
		typed.gauge("tasks.running", "Number of tasks that are running on any instance", () -> read(type).getRunning());
		typed.gauge("tasks.failed", "Number of tasks that are kept as failed", () -> read(type).getFailed());
		typed.time("tasks.overdue", "Time since the first waiting task became due",
				() -> Duration.ofMillis(read(type).getOverdueMillis()));
	}

	private TaskType read(String type) {
		return types().getOrDefault(type, TaskType.getDefaultInstance());
	}

	private Map<String, TaskType> types() {
		long now = this.clock.getAsLong();
		if (now - this.counts.nanos() >= MAX_AGE) {
			List<TaskType> types = this.server.replica().map(ReplicaView::taskTypes).orElseGet(List::of);
			this.counts = new Counts(types.stream().collect(Collectors.toMap(TaskType::getType, (type) -> type)), now);
		}
		return this.counts.types();
	}

	private record Counts(Map<String, TaskType> types, long nanos) {
	}

}
