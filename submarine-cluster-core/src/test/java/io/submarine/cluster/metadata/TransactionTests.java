package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

import io.submarine.cluster.ConditionFailedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.internal.client.StateMachineClient;
import io.submarine.cluster.internal.client.feed.EventMessage;
import io.submarine.cluster.internal.store.MetadataTemplates;
import io.submarine.cluster.task.Task;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class TransactionTests {

	private final StateMachineClient client = new StateMachineClient();

	private final ClusterMetadataTemplate metadata = MetadataTemplates.of(this.client);

	/**
	 * Creates "a" at revision 1 and changes it at revision 2. Then creates "leased" at
	 * revision 3, attached to lease 1.
	 */
	@BeforeEach
	void fill() {
		this.metadata.put("a", 1);
		this.metadata.put("a", 2);
		long lease = this.metadata.leases().grant(Duration.ofMinutes(1));
		this.metadata.put("leased", 1, WriteOptions.lease(lease));
	}

	@AfterEach
	void stop() {
		this.client.stop();
	}

	private MetadataEntry<Integer> entry(String key) {
		return this.metadata.getEntry(key, Integer.class).orElseThrow();
	}

	@Test
	void thenBranchRunsWhenAllConditionsAreMet() {
		assertThat(Stream
			.of(Transaction.when("a").isPresent(), Transaction.when("none").isAbsent(),
					Transaction.when("a").hasVersion(2), Transaction.when("none").hasVersion(0),
					Transaction.when("a").isUnchanged(entry("a")), Transaction.create(),
					Transaction.when("a").isPresent().and("leased").isPresent())
			.map((transaction) -> this.metadata.commit(transaction.otherwiseGet("a")).succeeded())).containsOnly(true);
	}

	@Test
	void otherwiseBranchRunsWhenAnyConditionIsNotMet() {
		MetadataEntry<Integer> old = entry("a");
		this.metadata.put("a", 3);
		assertThat(Stream
			.of(Transaction.when("a").isAbsent(), Transaction.when("none").isPresent(),
					Transaction.when("a").hasVersion(1), Transaction.when("a").isUnchanged(old),
					Transaction.when("a").isPresent().and("none").isPresent())
			.map((transaction) -> this.metadata.commit(transaction.otherwiseGet("a")).succeeded())).containsOnly(false);
	}

	@Test
	void eachStepSeesTheWritesOfEarlierSteps() {
		TransactionResult result = this.metadata.commit(Transaction.create()
			.thenPut("b", 1)
			.thenGet("b")
			.thenDelete("b")
			.thenDelete("b")
			.thenPut("leased", 2, WriteOptions.keepExpiry())
			.otherwisePut("never", 1));
		assertThat(result.entry(1, Integer.class).map(MetadataEntry::value)).contains(1);
		assertThat(result.entry("b", Integer.class)).isEmpty();
		assertThat(result.deleted("b")).isTrue();
		assertThat(result.deleted("leased")).isFalse();
		MetadataEntry<Integer> leased = result.entry("leased", Integer.class).orElseThrow();
		assertThat(leased.leaseId()).isPositive();
		assertThat(result.revision()).isEqualTo(leased.modRevision());
	}

	@Test
	void otherwiseBranchSupportsPutDeleteAndGet() {
		TransactionResult result = this.metadata.commit(Transaction.when("a")
			.isAbsent()
			.thenPut("never", 1)
			.otherwisePut("b", 1)
			.otherwiseGet("a")
			.otherwiseDelete("a"));
		assertThat(result.succeeded()).isFalse();
		assertThat(result.entry(1, Integer.class).map(MetadataEntry::value)).contains(2);
		assertThat(this.metadata.list("", Integer.class).entries()).map(MetadataEntry::key)
			.containsExactly("b", "leased");
	}

	@Test
	void resultLookupFailsForAKeyOutsideTheTransactionOrForTheWrongType() {
		TransactionResult result = this.metadata.commit(Transaction.create().thenGet("a").thenGet("none"));
		assertThat(result.entry("none", Integer.class)).isEmpty();
		assertThatIllegalArgumentException().isThrownBy(() -> result.entry("b", Integer.class))
			.withMessage("The transaction result has no entry for key 'b' because none of the executed steps "
					+ "refers to that key");
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> result.entry("a", Note.class));
	}

	@Test
	void failureMessageReportsOnlyTheConditionCountWhenThereAreManyConditions() {
		Transaction transaction = Transaction.create();
		for (int i = 0; i < 10; i++) {
			transaction.and("a").isPresent();
		}
		transaction.and("none").isPresent();
		assertThatExceptionOfType(ConditionFailedException.class).isThrownBy(() -> this.metadata.commit(transaction))
			.withMessage("transaction was not applied because one of its 11 conditions was not met")
			.satisfies((ex) -> assertThat(ex.foundVersion()).isEqualTo(-1));
	}

	@Test
	void invalidKeyIsReportedWithoutSendingTheTransaction() {
		List<Duration> before = this.client.timeouts();
		assertThatNotApplied(Reason.INVALID_REQUEST)
			.isThrownBy(() -> this.metadata.commit(Transaction.when("a//b").isAbsent()))
			.withMessageContaining("'a//b'");
		assertThatNotApplied(Reason.INVALID_REQUEST)
			.isThrownBy(() -> this.metadata.commit(Transaction.create().otherwiseDelete("_cluster/x")))
			.withMessageContaining("'_cluster/x'");
		assertThatNotApplied(Reason.INVALID_REQUEST)
			.isThrownBy(() -> this.metadata.commit(Transaction.create().thenPut("a//b", 1)))
			.withMessageContaining("'a//b'");
		assertThat(this.client.timeouts()).isEqualTo(before);
	}

	@Test
	void transactionWithTooManyOperationsIsRejected() {
		Transaction large = Transaction.create();
		for (int i = 0; i <= 256; i++) {
			large.thenPut("b/" + i, i);
		}
		assertThatNotApplied(Reason.LIMIT_EXCEEDED).isThrownBy(() -> this.metadata.commit(large))
			.withMessageContaining("limit of 256");
	}

	@Test
	void eventsAndWritesOfATransactionAreCommittedAtomically() {
		this.client.encodeEventsWith((event,
				target) -> new EventMessage("id", "moved", "me", new byte[] { '1' }).withTarget(target).toPublish());
		long before = this.client.state().revision();
		TransactionResult moved = this.metadata
			.commit(Transaction.when("moved").isAbsent().thenPut("moved", 1).thenPublish("moved"));
		assertThat(moved.revision()).isEqualTo(before + 2);
		assertThatNotApplied(Reason.MEMBER_NOT_FOUND)
			.isThrownBy(
					() -> this.metadata.commit(Transaction.create().thenPut("moved", 2).thenSend("nobody", "moved")))
			.withMessageContainingAll("transaction", "operation 2", "'nobody'");
		assertThat(this.metadata.get("moved", Integer.class)).contains(1);
	}

	@Test
	void stepStoresTheContentThatItsValueHadWhenTheStepWasAdded() {
		List<Integer> reused = new ArrayList<>(List.of(1));
		byte[] bytes = { '1' };
		Transaction transaction = Transaction.create().thenPut("r/1", reused).thenPut("r/2", bytes);
		reused.set(0, 2);
		bytes[0] = '2';
		transaction.thenPut("r/3", reused).thenPut("r/4", bytes);
		reused.clear();
		this.metadata.commit(transaction);
		assertThat(this.metadata.list("r/", Object.class).values()).containsExactly(List.of(1), 1, List.of(2), 2);
	}

	@Test
	void commitFailsIfAnObjectThatItHasToSerializeItselfHasChanged() {
		ClusterMetadataTemplate custom = MetadataTemplates.of(this.client,
				new JsonMetadataSerializer(JsonMetadataSerializer.mapperBuilder().build()), Duration.ofSeconds(5));
		Draft draft = new Draft();
		List<Transaction> transactions = List.of(Transaction.create().thenPut("draft", draft),
				Transaction.create().thenPublish(draft), Transaction.create().thenEnqueue(Task.of("print", draft)));
		custom.commit(transactions.get(0));
		draft.text = "second";
		assertThat(transactions).allSatisfy((transaction) -> assertThatNotApplied(Reason.INVALID_REQUEST)
			.isThrownBy(() -> custom.commit(transaction))
			.withMessageContaining("was changed after it had been added"));
		assertThat(custom.get("draft", Draft.class).orElseThrow().text).isEqualTo("first");
	}

	static class Draft {

		public String text = "first";

		/** A computed property does not count as a change. */
		public String getNonce() {
			return UUID.randomUUID().toString();
		}

	}

}
