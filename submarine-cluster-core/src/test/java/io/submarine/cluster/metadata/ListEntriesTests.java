package io.submarine.cluster.metadata;

import java.time.Duration;

import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.protocol.ListResult;
import io.submarine.cluster.internal.store.MetadataTemplates;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

/** Tests list results that do not fit into a single response. */
class ListEntriesTests {

	private final StateMachineClient client = new StateMachineClient();

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client);

	@BeforeEach
	void fill() {
		for (int i = 0; i < 1_100; i++) {
			this.metadata.put("a/" + (1_000 + i), i);
		}
	}

	@AfterEach
	void stop() {
		this.client.stop();
	}

	@Test
	void multiPageListReturnsAllEntriesInOrderWithTheCurrentRevision() {
		MetadataList<Integer> all = this.metadata.list("a/", Integer.class);
		assertThat(all.values()).hasSize(1_100).isSorted();
		assertThat(all.revision()).isEqualTo(1_100);
	}

	@Test
	void listQueryWithoutALimitSignalsOverflowInsteadOfReturningAPartialResult() {
		assertThat(this.client.state().list("a/", "", Integer.MAX_VALUE))
			.isEqualTo(ListResult.newBuilder().setMore(true).build());
		this.metadata.delete("a/1000");
		assertThat(this.client.state().list("a/10", "", Integer.MAX_VALUE).getEntriesCount()).isEqualTo(99);
	}

	@Test
	void listFailsInsteadOfReturningAPartialResultWhenTheConnectionIsLost() {
		this.client.failNextScan(() -> new ReadFailedException("connection lost", null));
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> this.metadata.list("a/", Integer.class))
			.withMessage("list 'a/' failed: connection lost");
	}

	@Test
	void listTimesOutAndCancelsTheScanWhenNoPagesArrive() {
		this.client.silenceScans();
		assertThatExceptionOfType(ReadFailedException.class)
			.isThrownBy(() -> this.metadata.withTimeout(Duration.ofMillis(50)).list("a/", Integer.class))
			.withMessage("list 'a/' failed: the timeout expired before all entries were received");
		await().untilAsserted(() -> assertThat(this.client.scansCancelled()).isOne());
	}

	@Test
	void interruptedListFailsAndPreservesTheInterruptFlag() {
		this.client.fallSilent(true);
		Thread.currentThread().interrupt();
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> this.metadata.list("a/", Integer.class))
			.withMessageContaining("interrupted");
		assertThat(Thread.interrupted()).isTrue();
	}

	@Test
	void valueOfTheWrongTypeFailsTheListUnlessTheCallerAsksToSkipIt() {
		this.metadata.put("a/1500", "five");
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> this.metadata.list("a/", Integer.class))
			.withMessageContainingAll("'a/1500'", "ReadOptions.skipUnreadable()");
		MetadataList<Integer> all = this.metadata.list("a/", Integer.class, ReadOptions.skipUnreadable());
		assertThat(all.values()).hasSize(1_099);
		assertThat(all.unreadable()).containsOnlyKeys("a/1500");
		MetadataList<Integer> page = this.metadata.list("a/", Integer.class, ReadOptions.after("a/1499"),
				ReadOptions.skipUnreadable(), ReadOptions.limit(1));
		assertThat(page.entries()).isEmpty();
		assertThat(page.lastKey()).contains("a/1500");
	}

	@Test
	void malformedPrefixIsRejected() {
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> this.metadata.list("/a/", Integer.class));
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> this.metadata.list("a//", Integer.class));
	}

	@Test
	void limitOptionIsRejectedForASingleKeyRead() {
		assertThatIllegalArgumentException()
			.isThrownBy(() -> this.metadata.get("a/1500", Integer.class, ReadOptions.limit(1)));
	}

}
