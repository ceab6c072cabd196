package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import io.submarine.cluster.ConditionFailedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.OutcomeUnknownException;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Delete;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.store.MetadataTemplates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

class UpdateTests {

	private final StateMachineClient client = new StateMachineClient();

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client);

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Test
	void concurrentUpdatesLoseNothing() throws Exception {
		int threads = 4;
		int each = 50;
		ExecutorService executor = Executors.newFixedThreadPool(threads);
		CountDownLatch start = new CountDownLatch(1);
		List<Future<?>> futures = new ArrayList<>();
		for (int i = 0; i < threads; i++) {
			futures.add(executor.submit(() -> {
				start.await();
				for (int j = 0; j < each; j++) {
					this.metadata.update("a", Integer.class, UpdateTests::increment);
				}
				return null;
			}));
		}
		start.countDown();
		for (Future<?> future : futures) {
			future.get();
		}
		executor.shutdown();
		assertThat(this.metadata.get("a", Integer.class)).contains(threads * each);
	}

	@Test
	void retryAfterAConflictUsesTheNewValueWithoutAnotherRead() {
		this.metadata.put("a", 1);
		beOvertaken(1, () -> this.client.apply(put("a", "10")));
		MetadataEntry<Integer> updated = this.metadata.update("a", Integer.class, UpdateTests::increment);
		assertThat(updated.value()).isEqualTo(11);
		assertThat(updated.version()).isEqualTo(3);
		assertThat(this.client.queries()).hasSize(1);
	}

	@Test
	void updateDetectsAConflictWhenTheEntryIsRecreatedWithTheSameVersion() {
		this.metadata.put("a", 1);
		beOvertaken(1, () -> {
			this.client.apply(Command.newBuilder().setDelete(Delete.newBuilder().setKey("a")).build());
			this.client.apply(put("a", "100"));
		});
		assertThat(this.metadata.update("a", Integer.class, UpdateTests::increment).value()).isEqualTo(101);
	}

	@Test
	void updateRecreatesAnEntryThatWasDeletedConcurrently() {
		this.metadata.put("a", 5);
		beOvertaken(1,
				() -> this.client.apply(Command.newBuilder().setDelete(Delete.newBuilder().setKey("a")).build()));
		MetadataEntry<Integer> updated = this.metadata.update("a", Integer.class, UpdateTests::increment);
		assertThat(updated.value()).isEqualTo(1);
		assertThat(updated.version()).isEqualTo(1);
	}

	@Test
	void updateFailsAndReportsTheCurrentValueWhenConflictsPersistUntilTheTimeout() {
		this.metadata.put("a", 1);
		beOvertaken(Integer.MAX_VALUE, () -> this.client.apply(put("a", "7")));
		assertThatExceptionOfType(ConditionFailedException.class)
			.isThrownBy(() -> this.metadata.withTimeout(Duration.ofMillis(100))
				.update("a", Integer.class, UpdateTests::increment))
			.satisfies((ex) -> {
				assertThat(ex.key()).isEqualTo("a");
				assertThat(ex.foundVersion()).isGreaterThan(1);
				assertThat(ex.foundValue(Integer.class)).contains(7);
			});
	}

	@Test
	void allAttemptsOfAnUpdateShareOneTimeout() {
		this.metadata.put("a", 1);
		beOvertaken(2, () -> this.client.apply(put("a", "7")));
		this.metadata.withTimeout(Duration.ofSeconds(30)).update("a", Integer.class, UpdateTests::increment);
		List<Duration> limits = this.client.timeouts();
		assertThat(limits).hasSize(6);
		assertThat(limits.subList(1, 6)).allMatch((limit) -> limit.compareTo(Duration.ofSeconds(30)) <= 0)
			.isSortedAccordingTo((x, y) -> y.compareTo(x));
	}

	@Test
	void exceptionFromTheUpdateFunctionIsPropagatedAndTheEntryIsUnchanged() {
		MetadataEntry<Integer> stored = this.metadata.put("a", 1);
		assertThatIllegalStateException().isThrownBy(() -> this.metadata.update("a", Integer.class, (present) -> {
			throw new IllegalStateException("no");
		}));
		assertThat(this.metadata.getEntry("a", Integer.class)).contains(stored);
	}

	@Test
	void updateIsRejectedWhenTheFunctionReturnsNull() {
		assertThatNotApplied(Reason.INVALID_REQUEST)
			.isThrownBy(() -> this.metadata.update("a", Integer.class, (present) -> null))
			.withMessage("update 'a' was not applied because the update function returned null. "
					+ "To remove the entry, use delete instead.");
	}

	@Test
	void updateThrowsReadFailedExceptionWhenTheStoredValueHasTheWrongType() {
		this.metadata.put("a", "text");
		assertThatExceptionOfType(ReadFailedException.class)
			.isThrownBy(() -> this.metadata.update("a", Integer.class, UpdateTests::increment));
	}

	@Test
	void updateIsNotRetriedWhenTheOutcomeOfTheWriteIsUnknown() {
		this.metadata.put("a", 0);
		AtomicInteger calls = new AtomicInteger();
		this.client.beforeApply((command) -> {
			throw new OutcomeUnknownException("update 'a' may be applied", null, null);
		});
		assertThatExceptionOfType(OutcomeUnknownException.class)
			.isThrownBy(() -> this.metadata.update("a", Integer.class, (present) -> calls.incrementAndGet()));
		assertThat(calls).hasValue(1);
	}

	@Test
	void updateKeepsTheLeaseOfTheEntryUnlessAnotherLeaseIsSpecified() {
		long first = this.metadata.leases().grant(Duration.ofMinutes(1));
		long second = this.metadata.leases().grant(Duration.ofMinutes(1));
		this.metadata.put("a", 1, WriteOptions.lease(first));
		assertThat(this.metadata.update("a", Integer.class, UpdateTests::increment).leaseId()).isEqualTo(first);
		assertThat(
				this.metadata.update("a", Integer.class, UpdateTests::increment, WriteOptions.lease(second)).leaseId())
			.isEqualTo(second);
	}

	@Test
	void updatesOfOneInstanceRunInOrderWithoutConflicts() {
		List<Integer> calls = new CopyOnWriteArrayList<>();
		IntStream.range(0, 50)
			.mapToObj((i) -> this.metadata.withTimeout(Duration.ofMinutes(1))
				.async()
				.update("a", Integer.class, (present) -> {
					calls.add(i);
					return increment(present);
				}))
			.toList()
			.forEach(CompletableFuture::join);
		assertThat(calls).hasSize(50).isSorted();
	}

	@Test
	void queuedUpdateFailsOnTimeoutOrInterruptAndDoesNotBlockLaterUpdates() {
		this.metadata.withTimeout(Duration.ofMinutes(1)).update("a", Integer.class, (present) -> {
			assertThatNotApplied(Reason.QUEUE_FULL)
				.isThrownBy(() -> this.metadata.withTimeout(Duration.ofMillis(10))
					.update("a", Integer.class, UpdateTests::increment))
				.withMessageContaining("earlier updates of the same key");
			Thread.currentThread().interrupt();
			assertThatExceptionOfType(ReadFailedException.class)
				.isThrownBy(() -> this.metadata.update("a", Integer.class, UpdateTests::increment));
			assertThat(Thread.interrupted()).isTrue();
			return this.metadata.update("other", Integer.class, UpdateTests::increment).value();
		});
		assertThat(this.metadata.update("a", Integer.class, UpdateTests::increment).value()).isEqualTo(2);
	}

	@Test
	void dependentStageCanUpdateTheSameKeyAfterAFailureOrASuccess() {
		assertThat(this.metadata.async().update("a", Integer.class, (present) -> {
			throw new AssertionError("Thrown by the function");
		})
			.exceptionallyCompose((failure) -> this.metadata.async().update("a", Integer.class, UpdateTests::increment))
			.thenApply((first) -> this.metadata.update("a", Integer.class, UpdateTests::increment))
			.join()
			.value()).isEqualTo(2);
	}

	private void beOvertaken(int times, Runnable other) {
		AtomicInteger left = new AtomicInteger(times);
		this.client.beforeApply((command) -> {
			if (command.hasTransaction() && left.getAndDecrement() > 0) {
				other.run();
			}
		});
	}

	private static Integer increment(Integer present) {
		return (present == null) ? 1 : present + 1;
	}

	private static Command put(String key, String json) {
		return Command.newBuilder()
			.setPut(Put.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(json)))
			.build();
	}

}
