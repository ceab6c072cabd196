package io.submarine.cluster.internal.integration.ratelimit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.proxy.ClientSideConfig;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Entry;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Quota;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.store.TransientEntries;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import io.submarine.cluster.ratelimit.ClusterProxyManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.withSettings;

/**
 * Runs the backend against the real state machine, with a simulated clock and network.
 */
@ExtendWith(OutputCaptureExtension.class)
class ClusterProxyManagerTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(2);

	private final SimulatedScheduler scheduler = new SimulatedScheduler(1);

	private final DefaultClusterProxyManager manager = instance(1);

	private ClusterState state = ClusterState.empty("test", DefaultLimits.limits());

	private int writes;

	private boolean loseReads;

	private boolean loseWrites;

	private boolean loseWriteReplies;

	@Test
	void concurrentCallsAreBatchedAndRateLimitedCallsWriteNothing() {
		assertThat(allowed(consume(this.manager, 500, 200))).isEqualTo(200);
		assertThat(this.writes).isBetween(1, 3);
		this.writes = 0;
		assertThat(allowed(consume(this.manager, 10, 200))).isZero();
		assertThat(this.writes).isZero();
	}

	@Test
	void eachBatchedCallSeesItsOwnRemainingTokenCount() {
		take(this.manager, "alice", limit(5), 1);
		var bucket = this.manager.asAsync().getProxy("alice", () -> CompletableFuture.completedFuture(limit(5)));
		var calls = Stream.generate(() -> bucket.asVerbose().tryConsume(1)).limit(4).toList();
		this.scheduler.advance(TIMEOUT);
		assertThat(calls).extracting((call) -> call.join().getDiagnostics().getAvailableTokens())
			.containsExactly(3L, 2L, 1L, 0L);
	}

	@Test
	void consecutiveCallsOfOneCallerWaitOnlyForAWrite() {
		take(this.manager, "alice", limit(20), 1);
		Duration before = this.scheduler.elapsed();
		CompletableFuture<Boolean> last = CompletableFuture.completedFuture(true);
		for (int i = 0; i < 10; i++) {
			last = last.thenCompose((previous) -> consume(this.manager, 1, 20).get(0));
		}
		assertThat(allowed(List.of(last))).isOne();
		assertThat(this.scheduler.elapsed().minus(before)).hasMillis(10 * 2);
	}

	@Test
	void competingInstancesNeverExceedTheLimit() {
		assertThat(allowed(Stream.of(this.manager, instance(1), instance(2))
			.flatMap((instance) -> consume(instance, 100, 250).stream())
			.toList())).isEqualTo(250);
	}

	@Test
	void requestIsNotDeniedBecauseOfAnOutdatedGuess() {
		assertThat(take(this.manager, "alice", limit(5), 5)).isEqualTo(5);
		CompletableFuture<Void> refill = instance(1).asAsync()
			.getProxy("alice", () -> CompletableFuture.completedFuture(limit(5)))
			.addTokens(2);
		assertThat(this.scheduler.advance(TIMEOUT, refill::isDone)).isTrue();
		assertThat(take(this.manager, "alice", limit(5), 5)).isEqualTo(2);
	}

	@Test
	void instancesThatTakeTurnsStopGuessingAndStartAgainWhenAlone() {
		List<ClusterProxyManager> both = List.of(this.manager, instance(1));
		for (int i = 0; i < 20; i++) {
			assertThat(take(both.get(i % 2), "alice", limit(50), 1)).isOne();
		}
		assertThat(this.writes).as("with one wrong guess of each instance").isEqualTo(20 + 2);
		IntStream.range(0, 20).forEach((i) -> take(this.manager, "alice", limit(50), 1));
		Duration before = this.scheduler.elapsed();
		assertThat(take(this.manager, "alice", limit(50), 50)).isEqualTo(10);
		assertThat(this.scheduler.elapsed().minus(before)).hasMillis(2);
	}

	@Test
	void callerWithoutPausesDoesNotStarveAnotherInstance() {
		CompletableFuture<Boolean> series = CompletableFuture.completedFuture(true);
		for (int i = 0; i < 2_000; i++) {
			series = series.thenCompose((previous) -> consume(this.manager, 1, 10_000).get(0));
		}
		this.scheduler.advance(Duration.ofMillis(101));
		assertThat(allowed(consume(instance(1).withoutFallback(), 1, 10_000))).isOne();
		assertThat(series).isNotDone();
	}

	@Test
	void busyInstanceDoesNotStarveASlowerInstance() {
		ClusterProxyManager slower = instance(2).withoutFallback();
		List<CompletableFuture<Boolean>> calls = new ArrayList<>();
		for (int i = 0; i < 1_500; i++) {
			calls.addAll(consume(this.manager, 1, 10_000));
			calls.addAll(consume(slower, 1, 10_000));
			this.scheduler.advance(Duration.ofMillis(4));
		}
		assertThat(allowed(calls)).isEqualTo(3_000);
	}

	@Test
	void bucketHasAHashedKeyAndExpiresAfterItsRefill() {
		allowed(consume(this.manager, 1, 5));
		Entry entry = this.state.list(Keys.TRANSIENT, "", 0).getEntries(0);
		assertThat(entry.getKey()).doesNotContain("alice");
		assertThat(entry.getExpiresAtMillis() - this.state.timeMillis()).isEqualTo(3_610_000);
		assertThat(this.state.quota(Quota.RATE_LIMITS).bytes()).isBetween(560L, 610L);
	}

	@Test
	void callsFallBackToLocalBucketsAfterOneTimeoutUntilTheClusterRecovers(CapturedOutput log) {
		this.loseReads = true;
		assertThat(allowed(consume(this.manager, 8, 5))).isEqualTo(5);
		assertThat(this.scheduler.elapsed()).isEqualTo(TIMEOUT);
		assertThat(log).containsOnlyOnce("is using a local bucket").doesNotContain("alice");
		this.loseReads = false;
		this.scheduler.advance(TIMEOUT);
		assertThat(allowed(consume(this.manager, 1, 5))).isOne();
		assertThat(this.manager.fallbacks()).isEqualTo(8);
	}

	@Test
	void writeWithAnUnknownOutcomeIsNotRetried() {
		allowed(consume(this.manager, 1, 5));
		this.loseWriteReplies = true;
		assertThat(allowed(consume(this.manager, 1, 5))).isOne();
		this.scheduler.advance(TIMEOUT);
		this.loseWriteReplies = false;
		assertThat(allowed(consume(this.manager, 5, 5))).isEqualTo(3);
	}

	@Test
	void rateLimitIsEnforcedWhileClusterWritesFailButReadsSucceed() {
		allowed(consume(this.manager, 3, 5));
		this.loseWrites = true;
		long allowed = 0;
		for (int i = 0; i < 5; i++) {
			allowed += allowed(consume(this.manager, 1, 5));
			this.scheduler.advance(TIMEOUT);
		}
		assertThat(allowed).isEqualTo(2);
	}

	@Test
	void managerWithoutFallbackReportsWhetherTokensMayHaveBeenConsumed() {
		DefaultClusterProxyManager strict = this.manager.withoutFallback();
		this.loseWrites = true;
		assertThatThrownBy(() -> allowed(consume(strict, 1, 5))).hasCauseInstanceOf(OutcomeUnknownException.class);
		this.loseReads = true;
		assertThatThrownBy(() -> allowed(consume(strict, 1, 5))).hasCauseInstanceOf(NotAppliedException.class)
			.hasMessageContaining("submarine.cluster.rate-limits.timeout");
	}

	@Test
	void leastRecentlyUsedLocalBucketsAreDropped() {
		ClusterProxyManager local = new DefaultClusterProxyManager(ClientSideConfig.getDefault(), null,
				new LocalBuckets(this.scheduler), true);
		for (int i = 0; i <= LocalBuckets.MAX_BUCKETS; i++) {
			local.getProxy("key" + i, () -> limit(1)).tryConsume(1);
		}
		assertThat(local.getProxyConfiguration("key1")).isPresent();
		assertThat(local.getProxyConfiguration("key0")).isEmpty();
	}

	@Test
	void fullStorageQuotaNeitherRefillsUsedBucketsNorBlocksNewKeys() {
		for (DefaultClusterProxyManager buckets : List.of(this.manager, this.manager.withoutFallback())) {
			useQuota(20_000);
			take(buckets, "drained", limit(5), 5);
			take(buckets, "used", limit(5), 2);
			take(buckets, "removed", limit(5), 5);
			flood(buckets, limit(5), 80);
			allowed(List.of(buckets.asAsync().removeProxy("removed").thenApply((done) -> true)));
			assertThat(Stream.of("drained", "used", "removed", "new").map((key) -> take(buckets, key, limit(5), 9)))
				.containsExactly(0L, 3L, 5L, 5L);
			assertThat(buckets.overflows()).isZero();
		}
	}

	@Test
	void evictedBucketHasANegativeTokenBalanceOnlyIfItWasReallyOverdrawn() {
		useQuota(20_000);
		take(this.manager, "lowered", limit(1_000), 500);
		allowed(List.of(this.manager.asAsync()
			.getProxy("overdrawn", () -> CompletableFuture.completedFuture(limit(1_000)))
			.consumeIgnoringRateLimits(1_900)
			.thenApply((penalty) -> true)));
		flood(this.manager, limit(1_000), 80);
		assertThat(take(this.manager, "lowered", limit(10), 99)).isZero();
		this.scheduler.advance(Duration.ofMinutes(61));
		assertThat(take(this.manager, "lowered", limit(10), 99)).isEqualTo(10);
		assertThat(take(this.manager, "overdrawn", limit(1_000), 999)).isEqualTo(100);
	}

	@Test
	void delayedWriteDoesNotOverwriteABucketThatWasEvictedAndCreatedAgain() {
		useQuota(8_000);
		take(this.manager, "alice", limit(5), 1);
		// The slow instance reads the bucket after 200 ms, and writes it after 600 ms.
		List<CompletableFuture<Boolean>> slow = consume(instance(200).withoutFallback(), 1, 5);
		this.scheduler.advance(Duration.ofMillis(201));
		flood(this.manager, limit(5), 25);
		assertThat(take(this.manager, "alice", limit(5), 5)).isEqualTo(4);
		assertThat(allowed(slow)).isZero();
		assertThat(take(this.manager, "alice", limit(5), 5)).isZero();
	}

	@Test
	void evictedBucketKeepsRefillingEachOfItsLimits() {
		useQuota(20_000);
		BucketConfiguration limits = BucketConfiguration.builder()
			.addLimit((limit) -> limit.capacity(5).refillGreedy(5, Duration.ofMinutes(5)))
			.addLimit((limit) -> limit.capacity(18).refillIntervally(18, Duration.ofDays(1)))
			.build();
		for (int i = 0; i < 3; i++) {
			this.scheduler.advance(Duration.ofMinutes(6));
			assertThat(take(this.manager, "alice", limits, 9)).isEqualTo(5);
		}
		flood(this.manager, limits, 50);
		this.scheduler.advance(Duration.ofSeconds(150));
		assertThat(take(this.manager, "alice", limits, 9)).isEqualTo(2);
		this.scheduler.advance(Duration.ofHours(1));
		assertThat(take(this.manager, "alice", limits, 9)).isOne();
	}

	@Test
	void floodOfKeysOnOneRateLimitDoesNotAffectOtherLimitsWhenFallbackIsDisabled(CapturedOutput log) {
		useQuota(8_000);
		DefaultClusterProxyManager strict = this.manager.withoutFallback();
		take(strict, "victim", limit(5), 5);
		take(strict, "customer", limit(100), 40);
		flood(strict, limit(5), 150);
		assertThat(take(strict, "victim", limit(5), 5)).isZero();
		assertThat(take(strict, "customer", limit(100), 100)).isEqualTo(60);
		assertThat(take(strict, "new customer", limit(100), 100)).isEqualTo(100);
		assertThat(strict.overflows()).isPositive();
		assertThat(log).containsOnlyOnce("has more keys than the cluster can track");
		this.scheduler.advance(Duration.ofHours(1));
		assertThat(take(strict, "new", limit(5), 5)).isEqualTo(5);
	}

	@Test
	void floodOfLightlyUsedKeysDoesNotBlockNewKeysAfterAnEmptyBucketIsEvicted() {
		useQuota(8_000);
		DefaultClusterProxyManager strict = this.manager.withoutFallback();
		BucketConfiguration limit = BucketConfiguration.builder()
			.addLimit((fast) -> fast.capacity(100).refillGreedy(100, Duration.ofSeconds(10)))
			.build();
		take(strict, "exhausted", limit, 100);
		for (int i = 0; i < 500; i++) {
			take(strict, "invented" + i, limit, 1);
			this.scheduler.advance(Duration.ofMillis(50));
		}
		assertThat(strict.overflows()).isPositive();
		assertThat(take(strict, "new", limit, 100)).isEqualTo(100);
	}

	@Test
	void deniedRequestsDoNotDelayTheRefillForNewKeysAfterAQuotaOverflow() {
		useQuota(8_000);
		DefaultClusterProxyManager strict = this.manager.withoutFallback();
		flood(strict, limit(5), 150);
		this.scheduler.advance(Duration.ofMinutes(40));
		assertThat(IntStream.range(0, 150).mapToLong((i) -> take(strict, "denied" + i, limit(5), 1)).sum()).isZero();
		this.scheduler.advance(Duration.ofMinutes(21));
		assertThat(take(strict, "new", limit(5), 5)).isEqualTo(5);
	}

	@Test
	void newBucketAssumesTheHighestUsageOfEvictedBucketsWhenStorageOverflows() {
		useQuota(8_000);
		DefaultClusterProxyManager strict = this.manager.withoutFallback();
		BucketConfiguration limits = BucketConfiguration.builder()
			.addLimit((limit) -> limit.capacity(20).refillIntervally(20, Duration.ofMinutes(5)))
			.addLimit((limit) -> limit.capacity(38).refillIntervally(38, Duration.ofDays(1)))
			.build();
		take(strict, "early", limits, 20);
		this.scheduler.advance(Duration.ofMinutes(6));
		for (int i = 0; i < 150 && strict.overflows() == 0; i++) {
			take(strict, "late" + i, limits, 5);
		}
		assertThat(take(strict, "new", limits, 20)).isEqualTo(15);
		this.scheduler.advance(Duration.ofMinutes(6));
		assertThat(take(strict, "new", limits, 20)).isEqualTo(3);
	}

	@Test
	void keyFloodWithFallbackIsLoggedOnceAndDoesNotBlockNewKeys(CapturedOutput log) {
		useQuota(8_000);
		flood(this.manager, limit(5), 150);
		assertThat(IntStream.range(0, 40).mapToLong((i) -> take(this.manager, "new" + i % 2, limit(5), 1)).sum())
			.isEqualTo(10);
		assertThat(log).containsOnlyOnce("submarine.cluster.rate-limits.max-size");
	}

	private void useQuota(int bytes) {
		this.state = ClusterState.empty("test", DefaultLimits.limits().toBuilder().setRateLimitsBytes(bytes).build());
	}

	private void flood(ClusterProxyManager buckets, BucketConfiguration limit, int keys) {
		IntStream.range(0, keys).forEach((i) -> take(buckets, "invented" + i, limit, 5));
		assertThat(this.state.quota(Quota.RATE_LIMITS).evictions()).isPositive();
	}

	private long take(ClusterProxyManager buckets, String key, BucketConfiguration limit, int tokens) {
		CompletableFuture<Long> taken = buckets.asAsync()
			.getProxy(key, () -> CompletableFuture.completedFuture(limit))
			.tryConsumeAsMuchAsPossible(tokens);
		assertThat(this.scheduler.advance(TIMEOUT, taken::isDone)).isTrue();
		return taken.join();
	}

	private long allowed(List<CompletableFuture<Boolean>> calls) {
		assertThat(this.scheduler.advance(Duration.ofSeconds(10),
				() -> calls.stream().allMatch(CompletableFuture::isDone)))
			.isTrue();
		return calls.stream().filter(CompletableFuture::join).count();
	}

	private static List<CompletableFuture<Boolean>> consume(ClusterProxyManager manager, int calls, int capacity) {
		return Stream
			.generate(() -> manager.asAsync()
				.getProxy("alice", () -> CompletableFuture.completedFuture(limit(capacity)))
				.tryConsume(1))
			.limit(calls)
			.toList();
	}

	private static BucketConfiguration limit(int tokens) {
		return BucketConfiguration.builder()
			.addLimit((limit) -> limit.capacity(tokens).refillIntervally(tokens, Duration.ofHours(1)))
			.build();
	}

	private DefaultClusterProxyManager instance(int latencyMillis) {
		ClusterClient client = mock(ClusterClient.class, withSettings().stubOnly());
		Executor network = (task) -> this.scheduler.schedule(task, Duration.ofMillis(latencyMillis), Runnable::run);
		given(client.scheduler()).willReturn(this.scheduler);
		given(client.callbacks()).willReturn(Runnable::run);
		given(client.services()).willReturn(Runnable::run);
		given(client.query(any(), any(), any())).willAnswer((call) -> this.loseReads ? lost()
				: CompletableFuture.supplyAsync(() -> this.state.query(call.getArgument(1)), network)
					.thenApplyAsync((reply) -> reply, network));
		given(client.write(any(), any(), any())).willAnswer((call) -> this.loseWrites ? lost()
				: CompletableFuture.supplyAsync(() -> apply(call.getArgument(1)), network)
					.thenComposeAsync(
							(reply) -> this.loseWriteReplies ? lost() : CompletableFuture.completedFuture(reply),
							network));
		ClientSideConfig config = ClientSideConfig.getDefault();
		return new DefaultClusterProxyManager(config,
				new SharedBuckets(new TransientEntries(client, TIMEOUT, 1_024), "shop", TIMEOUT, config),
				new LocalBuckets(this.scheduler), true);
	}

	private CompletableFuture<Reply> lost() {
		CompletableFuture<Reply> reply = new CompletableFuture<>();
		this.scheduler.schedule(() -> reply.completeExceptionally(new OutcomeUnknownException("lost", null, null)),
				TIMEOUT.plusMillis(1), Runnable::run);
		return reply;
	}

	private Reply apply(Command command) {
		ClusterStateMachine.Applied applied = ClusterStateMachine.apply(this.state,
				CommandBatch.newBuilder().setTimeMillis(this.scheduler.wallMillis()).addCommands(command).build());
		this.state = applied.state();
		this.writes++;
		return applied.replies().get(0);
	}

}
