package io.submarine.cluster.benchmark.application;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

import io.submarine.cluster.Cluster;
import io.submarine.cluster.benchmark.application.FeatureApplication.Workloads;
import io.submarine.cluster.benchmark.client.Input.Order;
import io.submarine.cluster.benchmark.client.Store;
import io.submarine.cluster.benchmark.client.StoreWorkloads;
import io.submarine.cluster.benchmark.client.Trial;
import io.submarine.cluster.benchmark.client.Workload;
import io.submarine.cluster.benchmark.client.Workload.Operation;
import io.submarine.cluster.event.ClusterEventPublisher;
import io.submarine.cluster.event.ClusterEventType;
import io.submarine.cluster.job.ClusterScheduler;
import io.submarine.cluster.job.JobSchedule;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.LeaderElection;
import io.submarine.cluster.lock.LeadershipEvent;
import io.submarine.cluster.metadata.AsyncClusterMetadataOperations;
import io.submarine.cluster.metadata.ClusterMetadataOperations;
import io.submarine.cluster.metadata.MetadataList;
import io.submarine.cluster.metadata.ReadOptions;
import io.submarine.cluster.metadata.Transaction;
import io.submarine.cluster.metadata.WatchOptions;
import io.submarine.cluster.ratelimit.ClusterProxyManager;
import io.submarine.cluster.task.Task;
import io.submarine.cluster.task.Workflow;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Profile;
import org.springframework.context.event.EventListener;

/** The workloads that call this library's API. */
@Profile(FeatureApplication.LIBRARY)
class Library implements Workloads {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	private final Semaphore electionsWon = new Semaphore(0);

	private final Cluster cluster;

	private final ClusterScheduler scheduler;

	private final ClusterProxyManager buckets;

	private final Annotated.Calls annotated;

	private final ObjectProvider<OrderTransactions> transactions;

	Library(Cluster cluster, ClusterScheduler scheduler, ClusterProxyManager buckets, Annotated.Calls annotated,
			ObjectProvider<OrderTransactions> transactions) {
		this.cluster = cluster;
		this.scheduler = scheduler;
		this.buckets = buckets;
		this.annotated = annotated;
		this.transactions = transactions;
	}

	@Override
	public void addTo(Map<String, Workload> all) {
		all.putAll(StoreWorkloads.of(new Blocking()));
		StoreWorkloads.of(new Async()).forEach((name, workload) -> all.put(name + " async", workload));
		StoreWorkloads.of(new Blocking() {

			@Override
			public CompletableFuture<?> withLock(String name, Runnable section) {
				Library.this.annotated.locked(name, section);
				return Workload.DONE;
			}

		}).forEach((name, workload) -> all.put(name + " annotation", workload));
		ClusterEventPublisher events = this.cluster.events();
		all.put("event", (trial) -> subscribed(trial).blockingDelivery((order) -> events.publish(new Placed(order))));
		all.put("event async",
				(trial) -> subscribed(trial).delivery((order) -> events.publishAsync(new Placed(order))));
		all.put("event annotation",
				(trial) -> trial.blockingDelivery((order) -> events.publish(new Annotated.Shipped(order))));
		all.put("task annotation", (trial) -> trial.blockingDelivery(this::enqueue));
		all.put("workflow annotation", (trial) -> trial.blockingDelivery((order) -> this.cluster.workflows()
			.start(Workflow.of(Task.of("check", order)).then(Task.of("order", order)))));
		this.transactions.ifAvailable((orders) -> {
			all.put("task in transaction annotation",
					(trial) -> trial.blockingDelivery((order) -> orders.store(order, () -> enqueue(order))));
			all.put("event in transaction", (trial) -> subscribed(trial)
				.blockingDelivery((order) -> orders.store(order, () -> events.publish(new Placed(order)))));
		});
		all.put("cache eviction annotation",
				(trial) -> trial.blockingDelivery((order) -> this.annotated.evict(order.number())));
		all.put("topic", this::topic);
		all.put("job", this::job);
		all.put("job annotation", this::annotatedJob);
		all.put("rate limit", (trial) -> RateLimits.blocking(trial, this.buckets));
		all.put("rate limit async", (trial) -> RateLimits.async(trial, this.buckets));
	}

	@EventListener(condition = "#event.leader()")
	void onElected(LeadershipEvent event) {
		this.electionsWon.release();
	}

	private void enqueue(Order order) {
		this.cluster.tasks().enqueue(Task.of("order", order));
	}

	private Trial subscribed(Trial trial) {
		if (trial.listens()) {
			trial.atEnd(
					this.cluster.events().subscribe(Placed.class, (event) -> trial.received(event.payload().order())));
		}
		return trial;
	}

	private Operation topic(Trial trial) {
		if (trial.listens()) {
			trial.atEnd(this.cluster.topics().subscribe(trial.name(), Order.class, trial::received));
		}
		return trial.blockingDelivery((order) -> this.cluster.topics().publish(trial.name(), order));
	}

	private Operation job(Trial trial) {
		this.scheduler.schedule(trial.name(), JobSchedule.fixedDelay(JobRuns.DELAY), JobRuns::record);
		trial.atEnd(() -> this.scheduler.remove(trial.name()));
		return JobRuns.awaitNext();
	}

	private Operation annotatedJob(Trial trial) {
		Annotated.Work.measuringJob = true;
		this.cluster.jobs().resume("annotated");
		trial.atEnd(() -> Annotated.Work.measuringJob = false);
		return JobRuns.awaitNext();
	}

	@ClusterEventType("placed")
	record Placed(Order order) {
	}

	private static Transaction both(String first, String second, Object value) {
		return Transaction.when(first).isPresent().thenPut(first, value).thenPut(second, value);
	}

	private class Blocking implements Store {

		private final ClusterMetadataOperations metadata = Library.this.cluster.metadata();

		@Override
		public CompletableFuture<?> put(String key, Object value) {
			return CompletableFuture.completedFuture(this.metadata.put(key, value));
		}

		@Override
		public <T> CompletableFuture<T> get(String key, Class<T> type) {
			return CompletableFuture.completedFuture(this.metadata.get(key, type).orElseThrow());
		}

		@Override
		public <T> CompletableFuture<T> getLocal(String key, Class<T> type) {
			return CompletableFuture.completedFuture(this.metadata.get(key, type, ReadOptions.local()).orElseThrow());
		}

		@Override
		public <T> CompletableFuture<?> update(String key, Class<T> type, UnaryOperator<T> change) {
			return CompletableFuture.completedFuture(this.metadata.update(key, type, change));
		}

		@Override
		public CompletableFuture<?> increment(String key) {
			return CompletableFuture.completedFuture(this.metadata.increment(key));
		}

		@Override
		public CompletableFuture<?> putBoth(String first, String second, Object value) {
			return CompletableFuture.completedFuture(this.metadata.commit(both(first, second, value)));
		}

		@Override
		public <T> CompletableFuture<List<T>> list(String prefix, Class<T> type) {
			return CompletableFuture.completedFuture(this.metadata.list(prefix, type).values());
		}

		@Override
		public <T> AutoCloseable watch(String key, Class<T> type, Consumer<T> listener) {
			return this.metadata.watchKey(key, type, (change) -> change.value().ifPresent(listener),
					WatchOptions.fromNow());
		}

		@Override
		public CompletableFuture<?> withLock(String name, Runnable section) {
			try (ClusterLock lock = Library.this.cluster.locks().acquire(name)) {
				Trial.check(lock.isHeld(), "The lock is not held");
				section.run();
			}
			return Workload.DONE;
		}

		@Override
		public void elect(String name) throws InterruptedException {
			LeaderElection election = Library.this.cluster.locks().election(name);
			Trial.check(
					Library.this.electionsWon.tryAcquire(LIMIT.toSeconds(), TimeUnit.SECONDS) && election.isLeader(),
					"The only candidate was not elected");
		}

	}

	private final class Async implements Store {

		private final AsyncClusterMetadataOperations metadata = Library.this.cluster.metadata().async();

		@Override
		public CompletableFuture<?> put(String key, Object value) {
			return this.metadata.put(key, value);
		}

		@Override
		public <T> CompletableFuture<T> get(String key, Class<T> type) {
			return this.metadata.get(key, type).thenApply(Optional::orElseThrow);
		}

		@Override
		public <T> CompletableFuture<T> getLocal(String key, Class<T> type) {
			return this.metadata.get(key, type, ReadOptions.local()).thenApply(Optional::orElseThrow);
		}

		@Override
		public <T> CompletableFuture<?> update(String key, Class<T> type, UnaryOperator<T> change) {
			return this.metadata.update(key, type, change);
		}

		@Override
		public CompletableFuture<?> increment(String key) {
			return this.metadata.increment(key);
		}

		@Override
		public CompletableFuture<?> putBoth(String first, String second, Object value) {
			return this.metadata.commit(both(first, second, value));
		}

		@Override
		public <T> CompletableFuture<List<T>> list(String prefix, Class<T> type) {
			return this.metadata.list(prefix, type).thenApply(MetadataList::values);
		}

		@Override
		public <T> AutoCloseable watch(String key, Class<T> type, Consumer<T> listener) {
			return this.metadata
				.watchKey(key, type, (change) -> change.value().ifPresent(listener), WatchOptions.fromNow())
				.join();
		}

		@Override
		public CompletableFuture<?> withLock(String name, Runnable section) {
			return Library.this.cluster.locks().withLock(name, LIMIT, (lock) -> {
				section.run();
				return CompletableFuture.completedFuture(name);
			});
		}

	}

}
