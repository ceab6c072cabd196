package io.submarine.cluster.benchmark.product;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongConsumer;

import io.submarine.cluster.benchmark.CommandLoop;
import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.lock.ClusterLock;
import io.submarine.cluster.lock.ClusterLocked;
import io.submarine.cluster.lock.ClusterLocks;
import io.submarine.cluster.lock.LeaderElection;
import org.jspecify.annotations.Nullable;

import org.springframework.context.ApplicationContext;

/**
 * Times an empty method under {@link ClusterLocked}, or the same lock taken by hand. The
 * network hides their difference, so it also does that with a lock that does nothing.
 */
final class LockedCalls implements CommandLoop.Command {

	private final String servers;

	/** By whether their locks are real. Started late, to stay out of other figures. */
	private final Map<Boolean, ApplicationContext> applications = new HashMap<>();

	LockedCalls(String servers) {
		this.servers = servers;
	}

	@Override
	public Message carryOut(Message request) {
		ApplicationContext application = this.applications.computeIfAbsent(Boolean.valueOf(request.text("real")),
				this::start);
		ClusterLocks locks = application.getBean(ClusterLocks.class);
		LongConsumer call = Boolean.parseBoolean(request.text("annotated")) ? application.getBean(Stock.class)::restock
				: (item) -> locks.acquire("stock/" + item).close();
		long limit = request.number("millis") * 1_000_000;
		long begun = System.nanoTime();
		long calls = 0;
		long taken;
		do {
			call.accept(calls++ % 100);
			taken = System.nanoTime() - begun;
		}
		while (taken < limit);
		return Message.of("done").with("micros", taken / 1e3 / calls);
	}

	private ApplicationContext start(boolean real) {
		ApplicationContext application = JobInstances.application(this.servers, (context) -> {
			context.registerBean(Stock.class, Stock::new);
			if (!real) {
				context.registerBean(ClusterLocks.class, NoLocks::new);
			}
		});
		if (!application.getBean(Stock.class).isLocked()) {
			throw new IllegalStateException("@ClusterLocked has no effect");
		}
		return application;
	}

	static class Stock {

		@ClusterLocked(name = "stock", key = "#item")
		void restock(long item) {
		}

		@ClusterLocked(name = "stock")
		boolean isLocked() {
			return ClusterLock.current().isPresent();
		}

	}

	private static final class NoLocks implements ClusterLocks {

		/** Keeps the compiler from dropping the name and the lock. */
		private volatile ClusterLock last = new NoLock("");

		@Override
		public ClusterLock acquire(String name) {
			this.last = new NoLock(name);
			return this.last;
		}

		@Override
		public ClusterLock tryAcquire(String name, Duration wait) {
			return acquire(name);
		}

		@Override
		public <T extends @Nullable Object> CompletableFuture<T> withLock(String name, Duration wait,
				Function<ClusterLock, ? extends CompletionStage<T>> work) {
			throw new UnsupportedOperationException();
		}

		@Override
		public Optional<String> holder(String name) {
			throw new UnsupportedOperationException();
		}

		@Override
		public LeaderElection election(String name) {
			throw new UnsupportedOperationException();
		}

	}

	private record NoLock(String key) implements ClusterLock {

		@Override
		public long token() {
			return 1;
		}

		@Override
		public boolean isHeld() {
			return true;
		}

		@Override
		public void onLost(Runnable task) {
		}

		@Override
		public void close() {
		}

	}

}
