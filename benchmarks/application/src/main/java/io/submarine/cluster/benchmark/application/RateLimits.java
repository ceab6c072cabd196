package io.submarine.cluster.benchmark.application;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.submarine.cluster.benchmark.client.StoreWorkloads;
import io.submarine.cluster.benchmark.client.Trial;
import io.submarine.cluster.benchmark.client.Workload;
import io.submarine.cluster.benchmark.client.Workload.Operation;

/** Consumes one token per call from a Bucket4j bucket that never runs out. */
final class RateLimits {

	private static final long TOKENS = 100_000_000;

	private static final BucketConfiguration LIMIT = BucketConfiguration.builder()
		.addLimit((limit) -> limit.capacity(TOKENS).refillIntervally(TOKENS, Duration.ofDays(1)))
		.build();

	private RateLimits() {
	}

	static Operation blocking(Trial trial, ProxyManager<String> buckets) {
		return counted(trial, buckets,
				Workload.blocking(() -> allowed(buckets.getProxy(trial.name(), () -> LIMIT).tryConsume(1))));
	}

	static Operation async(Trial trial, ProxyManager<String> buckets) {
		return counted(trial, buckets,
				(caller) -> buckets.asAsync()
					.getProxy(trial.name(), () -> CompletableFuture.completedFuture(LIMIT))
					.tryConsume(1)
					.thenAccept(RateLimits::allowed));
	}

	private static Operation counted(Trial trial, ProxyManager<String> buckets, Operation operation) {
		return StoreWorkloads.counted(trial,
				() -> TOKENS - buckets.getProxy(trial.name(), () -> LIMIT).getAvailableTokens(), operation);
	}

	private static void allowed(boolean consumed) {
		Trial.check(consumed, "A request within the limit was denied");
	}

}
