package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import io.submarine.cluster.FeedGap;
import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.store.MetadataTemplates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

@ExtendWith(OutputCaptureExtension.class)
class WatchTests {

	private final StateMachineClient client = new StateMachineClient(
			DefaultLimits.limits().toBuilder().setFeedMaxItems(20).build());

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client);

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Test
	void watchBeyondTheLimitIsRejectedUntilAnotherIsClosed() {
		this.client.openWatches().set(49_999);
		this.client.failNext(() -> new ReadFailedException("no quorum", null));
		assertThatExceptionOfType(ReadFailedException.class)
			.isThrownBy(() -> this.metadata.watch("a", Integer.class, new Recorder()));
		Watch last = this.metadata.watch("a", Integer.class, new Recorder());
		assertThatNotApplied(Reason.LIMIT_EXCEEDED)
			.isThrownBy(() -> this.metadata.watch("b", Integer.class, new Recorder()))
			.withMessageContaining("limit of 50000 watches");
		last.close();
		last.close();
		assertThat(this.client.openWatches()).hasValue(49_999);
	}

	@Test
	void watchWithFromNowStartsAtTheCurrentRevision() {
		MetadataEntry<Integer> before = this.metadata.put("a", 1);
		try (Watch watch = this.metadata.watch("a", Integer.class, new Recorder(), WatchOptions.fromNow())) {
			assertThat(watch.revision()).isEqualTo(before.modRevision());
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void openingAWatchAtTheCurrentStateFailsWithoutAQuorum(boolean present) {
		this.client.failNext(() -> new ReadFailedException("watch 'a' failed: no quorum", null));
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> this.metadata.watch("a", Integer.class,
				new Recorder(), present ? new WatchOptions[0] : new WatchOptions[] { WatchOptions.fromNow() }));
		assertThat(this.client.chunksSent()).isZero();
	}

	@Test
	void watchFromAGivenRevisionDoesNotNeedAQuorum() {
		this.metadata.put("a", 1);
		this.client.failNext(() -> new NotAppliedException(Reason.NO_QUORUM, "none", null));
		Recorder recorder = new Recorder();
		try (Watch watch = this.metadata.watch("a", Integer.class, recorder, WatchOptions.after(0))) {
			await().until(() -> recorder.values().size() == 1 && watch.revision() == 1);
		}
	}

	@Test
	void existingEntriesAreDeliveredBeforeTheWatchMethodReturns() {
		this.metadata.put("a/2", 2);
		this.metadata.put("a/1", 1);
		this.metadata.put("b", 3);
		Recorder recorder = new Recorder();
		try (Watch watch = this.metadata.watch("a/", Integer.class, recorder)) {
			assertThat(recorder.values()).containsExactly(2, 1);
			assertThat(watch.revision()).isEqualTo(3);
			this.metadata.put("a/3", 4);
			await().until(() -> recorder.values().size() == 3);
		}
		assertThat(recorder.seen).extracting((change) -> ((MetadataChange<?>) change).revision())
			.containsExactly(1L, 2L, 4L);
	}

	@Test
	void remainingChangesAreDeliveredWhenTheErrorHandlerThrows(CapturedOutput output) {
		List<Integer> values = new CopyOnWriteArrayList<>();
		WatchListener<MetadataChange<Integer>> listener = new WatchListener<>() {

			@Override
			public void onNext(MetadataChange<Integer> change) {
				if (!change.key().equals("a/1")) {
					values.add(change.value().orElseThrow());
				}
			}

			@Override
			public void onError(Throwable error) {
				throw new IllegalStateException("broken handler");
			}

		};
		try (Watch watch = this.metadata.watch("a/", Integer.class, listener)) {
			this.metadata.commit(Transaction.create().thenPut("a/1", "no number").thenPut("a/2", 2));
			await().until(() -> watch.revision() == 2);
		}
		assertThat(values).containsExactly(2);
		assertThat(output).contains("broken handler");
	}

	@Test
	void restOfTheBatchIsDeliveredWhenTheListenerThrowsOnOneChange() {
		this.metadata.commit(Transaction.create().thenPut("a/1", 1).thenPut("a/2", 2).thenPut("a/3", 3));
		Recorder recorder = new Recorder();
		recorder.before = () -> {
			if (recorder.threads.size() % 3 == 2) {
				throw new IllegalStateException("not this one");
			}
		};
		try (Watch watch = this.metadata.watch("a/", Integer.class, recorder)) {
			this.metadata.commit(Transaction.create().thenPut("a/1", 4).thenPut("a/2", 5).thenPut("a/3", 6));
			await().until(() -> watch.revision() == 6);
		}
		assertThat(recorder.values()).containsExactly(1, 3, 4, 6);
		assertThat(recorder.errors).hasSize(2);
	}

	@Test
	void repeatedFailureOfTheInitialReadIsLoggedOnceWhileTheClusterIsAvailable(CapturedOutput output) {
		this.metadata.put("a", 1);
		this.client.startLater();
		Recorder recorder = new Recorder();
		try (Watch watch = this.metadata.watch("a", Integer.class, recorder)) {
			for (int i = 0; i < 3; i++) {
				this.client.failNext(() -> new ReadFailedException("too slow", null));
			}
			this.client.runStartTasks().join();
			assertThat(watch.revision()).isOne();
		}
		assertThat(output).containsOnlyOnce("increase submarine.cluster.operation-timeout. Cause: too slow");
	}

	@Test
	void singleKeyWatchIgnoresLongerKeysWithTheSamePrefix() {
		this.metadata.put("a", 1);
		this.metadata.put("ab", 2);
		this.metadata.put("a/b", 3);
		Recorder recorder = new Recorder();
		try (Watch watch = this.metadata.watchKey("a", Integer.class, recorder)) {
			assertThat(recorder.values()).containsExactly(1);
			assertThat(watch.revision()).isEqualTo(3);
		}
	}

	@Test
	void watchIsClosedWhenItsExecutorRejectsATask(CapturedOutput output) {
		AtomicInteger asked = new AtomicInteger();
		Watch ending = this.metadata.watch("a", Integer.class, new Recorder(), WatchOptions.fromNow(),
				WatchOptions.executor((task) -> {
					asked.incrementAndGet();
					throw new RejectedExecutionException("shut down");
				}));
		Recorder other = new Recorder();
		try (Watch watch = this.metadata.watch("a", Integer.class, other, WatchOptions.fromNow())) {
			for (int i = 1; i <= 10; i++) {
				this.metadata.put("a", i);
			}
			await().until(() -> other.values().size() == 10);
			assertThat(watch.revision()).isGreaterThan(ending.revision());
		}
		await().untilAsserted(() -> assertThat(output).contains("rejected a task. The watch is closed"));
		assertThat(asked).hasValue(1);
	}

	@Test
	void executorThatBlocksItsCallerDoesNotDelayOtherOperations() {
		CompletableFuture<Void> blocked = new CompletableFuture<>();
		CompletableFuture<Void> free = new CompletableFuture<>();
		Recorder recorder = new Recorder();
		try (Watch watch = this.metadata.watch("a", Integer.class, recorder, WatchOptions.fromNow(),
				WatchOptions.executor((task) -> {
					blocked.complete(null);
					free.join();
					task.run();
				}))) {
			var _ = this.metadata.async().put("a", 1);
			assertThat(blocked).succeedsWithin(Duration.ofSeconds(30));
			assertThat(this.metadata.async().put("b", 1)).succeedsWithin(Duration.ofSeconds(30));
			free.complete(null);
			await().until(() -> recorder.values().size() == 1 && watch.revision() > 0);
		}
		finally {
			free.complete(null);
		}
	}

	@Test
	void watchContinuesIfItsExecutorCannotStartAThread() {
		Recorder recorder = new Recorder();
		try (Watch watch = this.metadata.watch("a", Integer.class, recorder, WatchOptions.fromNow(),
				WatchOptions.executor((task) -> {
					throw new OutOfMemoryError("unable to create native thread");
				}))) {
			this.metadata.put("a", 1);
			this.metadata.put("a", 2);
			await().until(() -> recorder.values().size() == 2 && watch.revision() > 0);
		}
		assertThat(recorder.values()).containsExactly(1, 2);
	}

	@Test
	void watchClosedWhileDeliveringExistingEntriesReportsTheLastDeliveredRevision() throws Exception {
		for (int i = 1; i <= 5; i++) {
			this.metadata.put("a/" + i, i);
		}
		this.client.startLater();
		List<Integer> seen = new CopyOnWriteArrayList<>();
		AtomicReference<Watch> watch = new AtomicReference<>();
		ExecutorService listener = Executors.newSingleThreadExecutor();
		try {
			watch.set(this.metadata.watch("a/", Integer.class, (change) -> {
				seen.add(change.value().orElseThrow());
				if (seen.size() == 2) {
					watch.get().close();
				}
			}, WatchOptions.executor(listener)));
			this.client.runStartTasks().join();
			// Closing the watch completes the startup task before the listener returns,
			// so wait for the listener separately.
			listener.submit(() -> {
			}).get();
		}
		finally {
			listener.shutdown();
		}
		assertThat(seen).containsExactly(1, 2);
		assertThat(watch.get().revision()).isEqualTo(2);
	}

	@Test
	void revisionAdvancesToTheEndOfTheBatchWhenTheBatchListenerClosesTheWatch() {
		AtomicReference<Watch> watch = new AtomicReference<>();
		watch.set(this.metadata.watch("a/", Integer.class, new WatchListener<>() {

			@Override
			public void onNext(MetadataChange<Integer> change) {
			}

			@Override
			public void onBatch(List<MetadataChange<Integer>> changes) {
				watch.get().close();
			}

		}));
		long revision = this.metadata.commit(Transaction.create().thenPut("a/1", 1).thenPut("a/2", 2)).revision();
		await().until(() -> watch.get().revision() == revision);
	}

	@Test
	void watchOpensAfterARestartWhenTheClientStoppedDuringTheFirstAttempt() {
		this.client.startLater();
		Recorder recorder = new Recorder();
		try (Watch watch = this.metadata.watch("a", Integer.class, recorder)) {
			this.client.failNext(() -> {
				// Simulate a client that stops while the watch is opening.
				this.client.startLater();
				return new ReadFailedException("this client is not running", null);
			});
			this.client.runStartTasks().join();
			assertThat(watch.revision()).isZero();
			this.metadata.put("a", 1);
			this.client.runStartTasks().join();
			assertThat(recorder.values()).containsExactly(1);
		}
	}

	@Test
	void watchCreatedBeforeStartupDeliversEntriesOnceTheApplicationStarts() {
		this.metadata.put("a", 1);
		this.client.startLater();
		Recorder recorder = new Recorder();
		try (Watch watch = this.metadata.watch("a", Integer.class, recorder)) {
			assertThat(recorder.seen).isEmpty();
			assertThat(watch.revision()).isZero();
			this.client.failNext(() -> new ReadFailedException("no quorum yet", null));
			CompletableFuture<?> opened = this.client.runStartTasks();
			opened.join();
			assertThat(recorder.values()).containsExactly(1);
		}
	}

	@Test
	void gapIsReportedBeforeTheChangesThatFollowIt() {
		for (int i = 1; i <= 30; i++) {
			this.metadata.put("a", i);
		}
		Recorder recorder = new Recorder();
		try (Watch watch = this.metadata.watch("a", Integer.class, recorder, WatchOptions.after(0))) {
			await().until(() -> recorder.values().size() == 20);
			await().until(() -> watch.revision() == 30);
		}
		assertThat(recorder.seen.get(0)).isEqualTo(new FeedGap(1, 10));
		assertThat(recorder.values()).startsWith(11).endsWith(30);
	}

	@Test
	void watchThatFallsBehindTheChangeFeedResynchronizesByDeliveringOnlyTheDifferences() throws Exception {
		this.metadata.put("a/kept", 1);
		this.metadata.put("a/changed", 2);
		this.metadata.put("a/deleted", 3);
		Recorder recorder = new Recorder();
		CountDownLatch busy = new CountDownLatch(1);
		recorder.before = () -> {
			if (recorder.values().contains(99)) {
				busy.await();
			}
		};
		try (Watch watch = this.metadata.watch("a/", Integer.class, recorder)) {
			this.metadata.put("a/slow", 99);
			this.metadata.put("a/slow", 100);
			await().until(() -> recorder.values().contains(99));
			this.metadata.put("a/changed", 22);
			this.metadata.delete("a/deleted");
			for (int i = 0; i < 50; i++) {
				this.metadata.put("b", i);
			}
			busy.countDown();
			Map<String, Integer> copy = new ConcurrentHashMap<>();
			await().untilAsserted(() -> {
				copy.clear();
				recorder.changes()
					.forEach((change) -> change.value()
						.ifPresentOrElse((value) -> copy.put(change.key(), value), () -> copy.remove(change.key())));
				assertThat(copy).isEqualTo(Map.of("a/kept", 1, "a/changed", 22, "a/slow", 100));
			});
			assertThat(watch.revision()).isPositive();
		}
		assertThat(recorder.seen).noneMatch(FeedGap.class::isInstance);
		assertThat(recorder.changes()).filteredOn((change) -> change.key().equals("a/kept")).hasSize(1);
		assertThat(recorder.changes()).filteredOn((change) -> change.key().equals("a/deleted"))
			.extracting(MetadataChange::kind)
			.containsExactly(MetadataChange.Kind.PUT, MetadataChange.Kind.MISSING);
	}

	@Test
	void missedRevisionsAreLoggedWhenTheListenerHasNoGapHandler(CapturedOutput output) {
		for (int i = 1; i <= 30; i++) {
			this.metadata.put("a", i);
		}
		List<MetadataChange<Integer>> seen = new CopyOnWriteArrayList<>();
		try (Watch watch = this.metadata.watch("a", Integer.class, seen::add, WatchOptions.after(0))) {
			await().until(() -> seen.size() == 20);
			assertThat(watch.revision()).isPositive();
		}
		assertThat(output).contains("missed revisions 1 to 10");
	}

	@Test
	void valueOfAnotherTypeIsReportedAndTheWatchContinues() {
		this.metadata.put("a", 1);
		this.metadata.put("a", "two");
		this.metadata.put("a", 3);
		Recorder recorder = new Recorder();
		try (Watch watch = this.metadata.watch("a", Integer.class, recorder, WatchOptions.after(0))) {
			await().until(() -> watch.revision() == 3);
		}
		assertThat(recorder.changes()).filteredOn((change) -> change.unreadable() == null)
			.extracting((change) -> change.value().orElseThrow())
			.containsExactly(1, 3);
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(recorder.changes().get(1)::entry);
		assertThat(recorder.errors).singleElement()
			.isInstanceOfSatisfying(ReadFailedException.class, (ex) -> assertThat(ex).hasMessageContaining("'a'"));
	}

	@Test
	void listenerExceptionIsLoggedWhenThereIsNoErrorHandler(CapturedOutput output) {
		this.metadata.put("a", 1);
		this.metadata.put("a", 2);
		List<MetadataChange<Integer>> seen = new CopyOnWriteArrayList<>();
		try (Watch watch = this.metadata.watch("a", Integer.class, (change) -> {
			seen.add(change);
			if (seen.size() == 1) {
				throw new IllegalStateException("not ready for the first");
			}
		}, WatchOptions.after(0))) {
			await().until(() -> seen.size() == 2);
			assertThat(watch.revision()).isPositive();
		}
		assertThat(output).contains("The listener that is declared in " + WatchTests.class.getName(), "not retried")
			.contains("not ready for the first");
	}

	@Test
	void listenerRunsOnTheConfiguredExecutor() {
		ExecutorService own = Executors.newSingleThreadExecutor((task) -> new Thread(task, "own"));
		Recorder recorder = new Recorder();
		try (Watch watch = this.metadata.watch("a", Integer.class, recorder, WatchOptions.fromNow(),
				WatchOptions.executor(own))) {
			this.metadata.put("a", 1);
			await().until(() -> recorder.values().size() == 1 && watch.revision() > 0);
		}
		finally {
			own.shutdown();
		}
		assertThat(recorder.threads).containsOnly("own");
	}

	// A saturated thread pool with {@code CallerRunsPolicy} behaves like this executor.
	@Test
	void listenerDoesNotRunOnTheClientsInternalThreadEvenWithACallerRunsExecutor() {
		Recorder recorder = new Recorder();
		try (Watch watch = this.metadata.watch("a", Integer.class, recorder, WatchOptions.fromNow(),
				WatchOptions.executor(Runnable::run))) {
			for (int i = 0; i < 10; i++) {
				this.metadata.put("a", i);
			}
			await().until(() -> recorder.values().size() == 10);
			assertThat(watch.revision()).isPositive();
		}
		assertThat(recorder.threads).doesNotContain(StateMachineClient.ENGINE);
		assertThat(recorder.values()).isSorted();
	}

	@Test
	void listenerCanMakeBlockingTemplateCalls() {
		List<Integer> seen = new CopyOnWriteArrayList<>();
		try (Watch watch = this.metadata.watch("from/", Integer.class, (change) -> {
			this.metadata.put("to/copy", change.value().orElseThrow());
			seen.add(1);
		})) {
			this.metadata.put("from/a", 42);
			await().until(() -> seen.size() == 1 && watch.revision() > 0);
		}
		assertThat(this.metadata.get("to/copy", Integer.class)).contains(42);
	}

	@Test
	void manyListenersCanBlockOnAsyncCallsWithoutDeadlock() {
		AsyncClusterMetadataOperations async = this.metadata.async();
		List<String> seen = new CopyOnWriteArrayList<>();
		for (int i = 0; i < 10; i++) {
			this.metadata.watch("from/", Integer.class, (change) -> {
				async.get("to", Integer.class).thenCompose((found) -> async.get("to", Integer.class)).join();
				seen.add(change.key());
			});
		}
		this.metadata.put("from/a", 1);
		this.metadata.put("from/b", 2);
		await().until(() -> seen.size() == 20);
	}

	@Test
	void watchClosedByItsListenerStopsMidTransactionAndCanBeResumedFromThatRevision() {
		List<String> seen = new CopyOnWriteArrayList<>();
		AtomicReference<Watch> watch = new AtomicReference<>();
		watch.set(this.metadata.watch("a/", Integer.class, (change) -> {
			seen.add(change.key());
			if (seen.size() == 2) {
				watch.get().close();
			}
		}));
		TransactionResult done = this.metadata
			.commit(Transaction.create().thenPut("a/1", 1).thenPut("a/2", 2).thenPut("a/3", 3).thenPut("a/4", 4));
		long rest = done.revision() - 2;
		await().until(() -> watch.get().revision() == rest);
		Recorder recorder = new Recorder();
		try (Watch next = this.metadata.watch("a/", Integer.class, recorder, WatchOptions.after(rest))) {
			await().until(() -> recorder.values().size() == 2);
			assertThat(next.revision()).isGreaterThan(rest);
		}
		assertThat(recorder.values()).containsExactly(3, 4);
		assertThat(seen).hasSize(2);
	}

	@Test
	void malformedPrefixIsRejected() {
		assertThatNotApplied(Reason.INVALID_REQUEST)
			.isThrownBy(() -> this.metadata.watch("a//b", Integer.class, new Recorder()))
			.withMessageStartingWith("watch 'a//b' was rejected because the prefix 'a//b' is invalid:");
	}

	/** Records the changes, gaps and errors that a watch delivers. */
	private static class Recorder implements WatchListener<MetadataChange<Integer>> {

		final List<Object> seen = new CopyOnWriteArrayList<>();

		final List<Throwable> errors = new CopyOnWriteArrayList<>();

		final List<String> threads = new CopyOnWriteArrayList<>();

		volatile Wait before = () -> {
		};

		@Override
		public void onNext(MetadataChange<Integer> change) {
			this.threads.add(Thread.currentThread().getName());
			try {
				this.before.await();
			}
			catch (InterruptedException ex) {
				throw new IllegalStateException(ex);
			}
			this.seen.add(change);
		}

		@Override
		public void onGap(FeedGap gap) {
			this.seen.add(gap);
		}

		@Override
		public void onError(Throwable error) {
			this.errors.add(error);
		}

		@SuppressWarnings("unchecked")
		List<MetadataChange<Integer>> changes() {
			return this.seen.stream()
				.filter(MetadataChange.class::isInstance)
				.map((change) -> (MetadataChange<Integer>) change)
				.toList();
		}

		List<Integer> values() {
			return changes().stream().flatMap((change) -> change.value().stream()).toList();
		}

		interface Wait {

			void await() throws InterruptedException;

		}

	}

}
