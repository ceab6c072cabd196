package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import com.fasterxml.jackson.annotation.JsonValue;
import io.micrometer.observation.ObservationRegistry;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.client.observation.ObservedClient;
import io.submarine.cluster.internal.store.MetadataTemplates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

/** Tests that the work for an input is bounded, however large the input is. */
class DataLimitsTests {

	private final StateMachineClient client = new StateMachineClient();

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client);

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Test
	void hugeValueIsRejectedWithoutBeingSerializedCompletelyOrSent() {
		for (Object value : List.of(Collections.nCopies(Integer.MAX_VALUE, "x".repeat(1_000)), new byte[2 << 20],
				"x".repeat(2 << 20))) {
			assertThatNotApplied(Reason.LIMIT_EXCEEDED).isThrownBy(() -> this.metadata.put("a", value))
				.withMessageContaining("submarine.cluster.metadata.max-value-size");
		}
		assertThat(this.client.timeouts()).isEmpty();
	}

	@Test
	void transactionIsRejectedBeforeItsRemainingStepsAreSerialized() {
		Transaction many = Transaction.create().thenPut("a", null);
		IntStream.range(0, 256).forEach((i) -> many.thenDelete("b"));
		assertThatNotApplied(Reason.LIMIT_EXCEEDED).isThrownBy(() -> this.metadata.commit(many))
			.withMessageContaining("257 operations, which exceeds the limit of 256");
		Transaction large = Transaction.create();
		byte[] value = new byte[1 << 20];
		IntStream.range(0, 8).forEach((i) -> large.thenPut("b", value));
		assertThatNotApplied(Reason.LIMIT_EXCEEDED).isThrownBy(() -> this.metadata.commit(large.thenPut("a", null)))
			.withMessageContaining("limit of 8388608");
	}

	@Test
	void rejectionDoesNotRepeatAHugeKey() {
		String key = "k".repeat(100_000);
		TransactionResult result = this.metadata.commit(Transaction.create().thenDelete("a"));
		assertThatIllegalArgumentException().isThrownBy(() -> result.entry(key, String.class))
			.satisfies((ex) -> assertThat(ex.getMessage()).hasSizeLessThan(1_000));
		assertThatIllegalArgumentException().isThrownBy(() -> ReadOptions.after(key))
			.withMessage("A key must not be longer than 512 bytes, but this key has 100000 characters");
	}

	@Test
	void asynchronousCallsBeyondTheLimitAreRejectedUntilEarlierCallsHaveEnded() {
		AsyncClusterMetadataOperations async = this.metadata.withTimeout(Duration.ofMinutes(1)).async();
		CompletableFuture<Long> slow = new CompletableFuture<>();
		List<CompletableFuture<?>> calls = new ArrayList<>();
		try {
			for (int i = 0; i < 10_000; i++) {
				calls.add(async.update("a", Long.class, (old) -> slow.join()));
			}
			assertThat(calls).noneMatch(CompletableFuture::isDone);
			assertThat(this.metadata.async().get("b", Long.class)).failsWithin(Duration.ZERO)
				.withThrowableThat()
				.withMessageContaining("limit of 10000 pending asynchronous calls");
		}
		finally {
			slow.complete(1L);
		}
		calls.forEach(CompletableFuture::join);
		assertThat(async.get("a", Long.class).join()).contains(1L);
	}

	@Test
	void unpagedListFailsBeyondItsMemoryLimitAndReleasesTheMemory() {
		for (int i = 0; i < 80; i++) {
			this.metadata.put((i < 20) ? "a/small/" + i : "a/" + i, new byte[60_000]);
		}
		MetadataCalls calls = new MetadataCalls(this.client, new ObservedClient(this.client, ObservationRegistry.NOOP),
				new ValueCodec(new JsonMetadataSerializer()), Duration.ofSeconds(30), 2_000_000);
		assertThatExceptionOfType(ReadFailedException.class)
			.isThrownBy(() -> calls.list("a/", ValueCodec.BYTES, ReadOptions.of()).await())
			.withMessageContainingAll("limit of 2000000 bytes", "ReadOptions.limit()");
		await().until(() -> this.client.scansCancelled() == 1);
		for (int i = 0; i < 3; i++) {
			assertThat(calls.list("a/small/", ValueCodec.BYTES, ReadOptions.of()).await().entries()).hasSize(20);
		}
	}

	@Test
	void checkOfASetSerializesEachElementOnlyAFewTimes() {
		Set<Counted> members = new TreeSet<>();
		IntStream.range(0, 1_000).forEach((i) -> members.add(new Counted(i)));
		Counted.WRITES.set(0);
		this.metadata.put("a", new Group(members));
		assertThat(Counted.WRITES.get()).isBetween(1_000, 10_000);
		assertThat(this.metadata.get("a", Group.class)).contains(new Group(Set.copyOf(members)));
	}

	record Group(Set<Counted> members) {
	}

	record Counted(int number) implements Comparable<Counted> {

		static final AtomicInteger WRITES = new AtomicInteger();

		@JsonValue
		int write() {
			WRITES.incrementAndGet();
			return this.number;
		}

		@Override
		public int compareTo(Counted other) {
			return Integer.compare(other.number, this.number);
		}

	}

}
