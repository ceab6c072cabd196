package io.submarine.cluster.simulation;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.internal.client.ClientSettings;
import io.submarine.cluster.internal.client.RoutedClusterClient;
import io.submarine.cluster.internal.client.TestSettings;
import io.submarine.cluster.internal.event.SimulatedEvents;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import io.submarine.cluster.metadata.JsonMetadataSerializer;
import io.submarine.cluster.metadata.MetadataSerializer;
import org.jspecify.annotations.Nullable;

/** An application with the real client, which runs all {@link Workload workloads}. */
final class SimulatedProcess {

	static final Duration LIMIT = Duration.ofSeconds(5);

	/** The client checks timeouts every 10 ms. */
	private static final Duration TIMEOUT_PRECISION = Duration.ofMillis(20);

	private static final MetadataSerializer SERIALIZER = new JsonMetadataSerializer();

	final String name;

	final SimulatedScheduler scheduler;

	final SimulatedNetwork network;

	final RoutedClusterClient client;

	final ClusterMetadataTemplate template;

	final SimulatedEvents events;

	final History history;

	final RandomGenerator random;

	final Loop loop;

	final StoreWorkload store;

	final LockWorkload locks;

	final LeaseWorkload leases;

	final FeedWorkload feeds;

	private final List<Workload> workloads;

	/** The number of calls that have not completed yet. */
	private int pending;

	/**
	 * Starts a process.
	 * @param positions where a durable listener saves its position, or {@code null}
	 * @param predecessor the killed process with the same name, or {@code null}
	 */
	SimulatedProcess(String name, SimulatedScheduler time, SimulatedCluster cluster, History history,
			@Nullable Path positions, @Nullable SimulatedProcess predecessor) {
		this.name = name;
		this.history = history;
		this.scheduler = time.newProcess();
		this.random = time.newRandom();
		this.loop = this.scheduler.newLoop(name);
		this.network = new SimulatedNetwork(cluster, this.loop, time);
		ClientSettings settings = TestSettings
			.of(SimulatedCluster.NAME, name, cluster.servers.stream().map((server) -> server.address).toList())
			.sessionTtl(Duration.ofSeconds(anyOf(List.of(3, 9, 30))))
			.maxPending(anyOf(List.of(4, 8, 32)))
			.build();
		this.client = new RoutedClusterClient(settings, this.network, null, this.scheduler);
		this.template = MetadataTemplates.of(this.client, SERIALIZER, LIMIT);
		this.events = new SimulatedEvents(this.client, name, positions);
		this.store = new StoreWorkload(this);
		this.locks = new LockWorkload(this);
		this.feeds = new FeedWorkload(this, (predecessor != null) ? predecessor.feeds : null);
		this.leases = new LeaseWorkload(this);
		this.workloads = List.of(this.store, this.locks, this.leases, this.feeds);
		this.client.start();
		this.leases.start();
		this.locks.start();
	}

	void note(String event) {
		this.history.note(this.name + " " + event);
	}

	<T> T anyOf(List<T> all) {
		return all.get(this.random.nextInt(all.size()));
	}

	Duration upTo(int millis) {
		return Duration.ofMillis(this.random.nextInt(millis));
	}

	void act() {
		if (!this.scheduler.isPaused()) {
			((this.random.nextInt(3) == 0) ? this.store : anyOf(this.workloads)).act();
		}
	}

	void kill() {
		this.scheduler.pause(Duration.ofDays(1));
		this.network.breakConnections();
	}

	<T> void expect(CompletableFuture<T> call, Consumer<T> answered) {
		expect(call, answered, (failure) -> {
		});
	}

	/**
	 * Checks that a call completes within its timeout, and that any failure is a {@code
	 * ClusterException}, which reports the outcome of the call.
	 */
	<T> void expect(CompletableFuture<T> call, Consumer<T> answered, Consumer<Throwable> failed) {
		expect(call, 1, answered, failed);
	}

	/** Checks a call that may use the given number of consecutive timeouts. */
	<T> void expect(CompletableFuture<T> call, int timeouts, Consumer<T> answered, Consumer<Throwable> failed) {
		this.pending++;
		Loop.Task timeout = checkDoneAfter(timeouts, call);
		var _ = call.whenComplete((value, failure) -> this.loop.execute(() -> {
			this.pending--;
			timeout.cancel();
			if (failure == null) {
				answered.accept(value);
			}
			else {
				Throwable cause = (failure instanceof CompletionException) ? failure.getCause() : failure;
				this.history.check(cause instanceof ClusterException, "a call fails without an outcome", cause);
				failed.accept(cause);
			}
		}));
	}

	private Loop.Task checkDoneAfter(int timeouts, CompletableFuture<?> call) {
		return this.loop.schedule(() -> afterClientHasReacted(() -> {
			if (timeouts > 1 && !call.isDone()) {
				checkDoneAfter(timeouts - 1, call);
			}
			else {
				this.history.check(call.isDone(), "a call outlasts its timeout", this.name);
			}
		}), LIMIT);
	}

	/**
	 * Runs a check once the process has run for long enough to notice a timeout. A pause
	 * restarts that wait, because the check would otherwise run before the client's
	 * callback when the process resumes.
	 */
	private void afterClientHasReacted(Runnable check) {
		long due = this.scheduler.nanoTime() + TIMEOUT_PRECISION.toNanos();
		this.loop.schedule(() -> {
			if (this.scheduler.nanoTime() - due > 0) {
				afterClientHasReacted(check);
			}
			else {
				check.run();
			}
		}, TIMEOUT_PRECISION);
	}

	void check() {
		if (!this.scheduler.isPaused()) {
			this.workloads.forEach(Workload::check);
		}
	}

	void checkRecovered() {
		this.history.check(this.pending == 0, "calls are pending", this.name);
		this.workloads.forEach(Workload::checkRecovered);
	}

}
