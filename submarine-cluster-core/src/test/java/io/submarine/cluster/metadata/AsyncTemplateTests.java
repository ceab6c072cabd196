package io.submarine.cluster.metadata;

import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.ConditionFailedException;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.client.StateMachineServer;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.internal.support.concurrent.Pool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static io.submarine.cluster.NotApplied.notApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class AsyncTemplateTests {

	private final StateMachineClient client = new StateMachineClient();

	private final AsyncClusterMetadataOperations metadata = MetadataTemplates.of(this.client).async();

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Test
	void asyncOperationsBehaveLikeTheirBlockingEquivalents() throws Exception {
		MetadataEntry<Integer> put = get(this.metadata.put("a", 1));
		assertThat(get(this.metadata.getEntry("a", Integer.class))).contains(put);
		assertThat(get(this.metadata.get("a", Integer.class))).contains(1);
		assertThat(get(this.metadata.put("a", 2, WriteOptions.ifUnchanged(put))).version()).isEqualTo(2);
		assertThat(get(this.metadata.update("a", Integer.class, (present) -> present + 1)).value()).isEqualTo(3);
		assertThat(get(this.metadata.putIfAbsent("b", 1))).isTrue();
		assertThat(get(this.metadata.putIfAbsent("b", 1))).isFalse();
		assertThat(get(this.metadata.list("", Integer.class)).values()).containsExactly(3, 1);
		assertThat(get(this.metadata.commit(Transaction.when("b").isPresent().thenDelete("b"))).succeeded()).isTrue();
		assertThat(get(this.metadata.delete("b"))).isFalse();
	}

	@Test
	void watchIsOpenWhenItsFutureCompletes() throws Exception {
		get(this.metadata.put("a", 1));
		List<MetadataChange<Integer>> seen = new CopyOnWriteArrayList<>();
		try (Watch watch = get(this.metadata.watch("a", Integer.class, seen::add))) {
			assertThat(seen).hasSize(1);
			get(this.metadata.put("a", 2));
			await().until(() -> seen.size() == 2);
			assertThat(watch.revision()).isPositive();
		}
	}

	@Test
	void watchWhoseFutureWasCancelledIsClosed() throws Exception {
		get(this.metadata.put("a", 1));
		CompletableFuture<Void> cancelled = new CompletableFuture<>();
		this.metadata.watch("a", Integer.class, (change) -> cancelled.join()).cancel(false);
		cancelled.complete(null);
		// Stopping the pool waits until the task that opens the watch has finished.
		((Pool) this.client.callbacks()).stop(Duration.ofSeconds(30));
		await().until(() -> this.client.openFeeds() == 0);
	}

	@Test
	void futureCallbacksNeverRunOnTheClientsInternalThread() throws Exception {
		List<String> threads = new CopyOnWriteArrayList<>();
		Runnable record = () -> threads.add(Thread.currentThread().getName());
		int wrongGuesses = 0;
		for (int i = 0; i < 200; i++) {
			get(this.metadata.put("a", i).thenRun(record));
			get(this.metadata.put("a", i, WriteOptions.ifAbsent())
				.handle((entry, ex) -> threads.add(Thread.currentThread().getName())));
			get(this.metadata.list("a/", Integer.class).thenRun(record));
			get(this.metadata.get("a", Integer.class).thenRun(record));
			Set<Integer> seen = ConcurrentHashMap.newKeySet();
			get(this.metadata.update("a", Integer.class, (present) -> {
				seen.add(present);
				record.run();
				return present + 1_000;
			}).thenRun(record));
			assertThat(seen).contains(i);
			wrongGuesses += seen.size() - 1;
		}
		assertThat(threads).hasSize(1_200 + wrongGuesses).doesNotContain(StateMachineClient.ENGINE);
	}

	@Test
	void serializerNeverRunsOnTheClientsInternalThread() throws Exception {
		List<String> threads = new CopyOnWriteArrayList<>();
		AsyncClusterMetadataOperations recorded = MetadataTemplates.of(this.client, new MetadataSerializer() {

			@Override
			public byte[] serialize(Object value) {
				threads.add(Thread.currentThread().getName());
				return new byte[0];
			}

			@Override
			public Object deserialize(byte[] bytes, Type type) {
				threads.add(Thread.currentThread().getName());
				return "x";
			}

		}, Duration.ofSeconds(10)).async();
		get(recorded.put("a", "x"));
		get(recorded.get("a", String.class));
		get(recorded.list("", String.class));
		assertThat(threads).hasSize(3).doesNotContain(StateMachineClient.ENGINE);
	}

	@Test
	void failuresAreNotWrappedInCompletionException() throws Exception {
		get(this.metadata.put("a", 1));
		assertThat(failure(this.metadata.put("a", 1, WriteOptions.ifAbsent())))
			.isInstanceOf(ConditionFailedException.class);
		this.client.failNext(() -> new NotAppliedException(Reason.NO_QUORUM, "none", null));
		assertThat(failure(this.metadata.put("a", 1))).satisfies(notApplied(Reason.NO_QUORUM));
		this.client.failNext(() -> new ReadFailedException("none", null));
		assertThat(failure(this.metadata.update("a", Integer.class, (present) -> 1)))
			.isInstanceOf(ReadFailedException.class);
		assertThat(failure(this.metadata.get("a", Note.class))).isInstanceOf(ReadFailedException.class);
	}

	@Test
	void invalidKeyFailsTheFutureInsteadOfThrowing() throws Exception {
		assertThat(failure(this.metadata.put("a//b", 1))).satisfies(notApplied(Reason.INVALID_REQUEST));
		assertThat(failure(this.metadata.watch("a//b", Integer.class, (change) -> {
		}))).satisfies(notApplied(Reason.INVALID_REQUEST));
	}

	@Test
	void updatePropagatesExceptionsFromTheUpdateFunctionAndFromTheWrite() throws Exception {
		get(this.metadata.put("a", 1));
		AtomicInteger calls = new AtomicInteger();
		assertThat(failure(this.metadata.update("a", Integer.class, (present) -> {
			calls.incrementAndGet();
			throw new IllegalStateException("no");
		}))).isInstanceOf(IllegalStateException.class);
		assertThat(calls).hasValue(1);
		this.client.beforeApply((command) -> {
			throw new OutcomeUnknownException("may be applied", null, null);
		});
		assertThat(failure(this.metadata.update("a", Integer.class, (present) -> 2)))
			.isInstanceOf(OutcomeUnknownException.class);
	}

	@Test
	void localReadOnAServerReturnsACompletedFuture() throws Exception {
		MetadataEntry<Integer> put = get(this.metadata.put("a", 1));
		this.client.serveLocally(new StateMachineServer(this.client));
		this.client.fallSilent(true);
		CompletableFuture<Optional<MetadataEntry<Integer>>> read = this.metadata.getEntry("a", Integer.class,
				ReadOptions.local());
		assertThat(read).isDone();
		assertThat(get(read)).contains(put);
	}

	private static <R> R get(CompletableFuture<R> future) throws Exception {
		return future.get(10, TimeUnit.SECONDS);
	}

	private static Throwable failure(CompletableFuture<?> future) throws Exception {
		CompletableFuture<Throwable> failure = new CompletableFuture<>();
		var _ = future.whenComplete((value, ex) -> failure.complete(ex));
		Throwable seen = failure.get(10, TimeUnit.SECONDS);
		assertThat(future).isCompletedExceptionally();
		assertThat(seen).isInstanceOfAny(ClusterException.class, IllegalStateException.class);
		return seen;
	}

}
