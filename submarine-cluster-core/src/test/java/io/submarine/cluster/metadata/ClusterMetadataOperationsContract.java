package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.submarine.cluster.ConditionFailedException;
import io.submarine.cluster.NotAppliedException.Reason;
import io.submarine.cluster.ReadFailedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.submarine.cluster.NotApplied.assertThatNotApplied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests the behavior that every implementation must provide. Each test uses separate
 * keys, so that all tests can share one cluster.
 */
abstract class ClusterMetadataOperationsContract {

	abstract ClusterMetadataOperations metadata();

	@Test
	void putReturnsTheEntryThatGetFinds() {
		MetadataEntry<Note> first = metadata().put("put/1", new Note("a", 1));
		MetadataEntry<Note> second = metadata().put("put/1", new Note("b", 2));
		assertThat(first.version()).isEqualTo(1);
		assertThat(first.createRevision()).isEqualTo(first.modRevision());
		assertThat(second.version()).isEqualTo(2);
		assertThat(second.createRevision()).isEqualTo(first.createRevision());
		assertThat(second.modRevision()).isGreaterThan(first.modRevision());
		assertThat(metadata().getEntry("put/1", Note.class)).contains(second);
		assertThat(metadata().get("put/1", Note.class)).contains(new Note("b", 2));
	}

	@Test
	void readOfAMissingKeyReturnsAnEmptyResult() {
		MetadataEntry<Note> other = metadata().put("absent/other", new Note("a", 1));
		assertThat(metadata().get("absent/1", Note.class)).isEmpty();
		assertThat(metadata().getEntry("absent/1", Note.class)).isEmpty();
		MetadataList<Note> none = metadata().list("absent/1", Note.class);
		assertThat(none.entries()).isEmpty();
		assertThat(none.revision()).isGreaterThanOrEqualTo(other.modRevision());
	}

	@Test
	void localReadWithAMinimumRevisionSeesTheWriteAtThatRevision() {
		MetadataEntry<String> stored = metadata().put("local/1", "x");
		ReadOptions seen = ReadOptions.notBefore(stored.modRevision());
		assertThat(metadata().getEntry("local/1", String.class, seen)).contains(stored);
		assertThat(metadata().list("local/", String.class, seen).entries()).containsExactly(stored);
		assertThat(metadata().list("local/1", String.class, seen).entries()).containsExactly(stored);
	}

	@Test
	void counterKeepsTheExpiryTimeOfItsFirstIncrement() {
		assertThat(metadata().increment("counter:1", WriteOptions.expireAfter(Duration.ofHours(1)))).isOne();
		MetadataEntry<Long> first = metadata().getEntry("counter:1", Long.class).orElseThrow();
		assertThat(metadata().async().increment("counter:1", 4, WriteOptions.expireAfter(Duration.ofHours(2))).join())
			.isEqualTo(5);
		assertThat(metadata().list("counter:", Long.class).entries().get(0).expiresAt()).isNotNull()
			.isEqualTo(first.expiresAt());
	}

	@Test
	void byteArrayValueIsReadBackUnchanged() {
		metadata().put("types/raw", new byte[] { 0, 1, (byte) 0xff });
		assertThat(metadata().get("types/raw", byte[].class))
			.hasValueSatisfying((bytes) -> assertThat(bytes).containsExactly(0, 1, 0xff));
	}

	@Test
	void readWithTheWrongTypeFailsAndReportsTheKeyAndType() {
		metadata().put("types/text", "not a note");
		assertThatExceptionOfType(ReadFailedException.class).isThrownBy(() -> metadata().get("types/text", Note.class))
			.withMessageContaining("'types/text'")
			.withMessageContaining(Note.class.getName());
	}

	@Test
	void putIfAbsentWritesAndReturnsTrueOnlyWhenTheKeyIsAbsent() {
		assertThat(metadata().putIfAbsent("claim/1", "first")).isTrue();
		assertThat(metadata().putIfAbsent("claim/1", "second")).isFalse();
		assertThat(metadata().get("claim/1", String.class)).contains("first");
	}

	@Test
	void failedConditionalPutReportsTheCurrentVersionAndValue() {
		metadata().put("claim/2", "first");
		assertThatExceptionOfType(ConditionFailedException.class)
			.isThrownBy(() -> metadata().put("claim/2", "second", WriteOptions.ifAbsent()))
			.withMessage("put 'claim/2' was not applied because the condition on key 'claim/2' was not met "
					+ "(expected no entry, but found version 1)")
			.satisfies((ex) -> {
				assertThat(ex.key()).isEqualTo("claim/2");
				assertThat(ex.foundVersion()).isEqualTo(1);
				assertThat(ex.foundValue(String.class)).contains("first");
			});
		assertThatExceptionOfType(ConditionFailedException.class)
			.isThrownBy(() -> metadata().put("claim/3", "second", WriteOptions.ifVersion(4)))
			.withMessage("put 'claim/3' was not applied because the condition on key 'claim/3' was not met "
					+ "(expected version 4, but found no entry)")
			.satisfies((ex) -> assertThat(ex.foundValue(String.class)).isEmpty());
	}

	@Test
	void putIfUnchangedSucceedsOnlyWhenTheEntryHasNotChangedSinceItWasRead() {
		MetadataEntry<Integer> read = metadata().put("cas/1", 1);
		MetadataEntry<Integer> changed = metadata().put("cas/1", 2, WriteOptions.ifUnchanged(read));
		assertThat(changed.version()).isEqualTo(2);
		assertThatExceptionOfType(ConditionFailedException.class)
			.isThrownBy(() -> metadata().put("cas/1", 3, WriteOptions.ifUnchanged(read)))
			.satisfies((ex) -> assertThat(ex.foundVersion()).isEqualTo(2));
		assertThat(metadata().put("cas/1", 3, WriteOptions.ifVersion(2)).version()).isEqualTo(3);
		assertThat(metadata().get("cas/1", Integer.class)).contains(3);
	}

	@Test
	void deleteReturnsWhetherTheEntryExisted() {
		metadata().put("delete/1", "x");
		assertThat(metadata().delete("delete/1")).isTrue();
		assertThat(metadata().delete("delete/1")).isFalse();
		assertThat(metadata().get("delete/1", String.class)).isEmpty();
	}

	@Test
	void conditionalDeleteSucceedsOnlyWhenTheVersionMatches() {
		metadata().put("delete/2", "x");
		assertThatExceptionOfType(ConditionFailedException.class)
			.isThrownBy(() -> metadata().delete("delete/2", WriteOptions.ifVersion(7)));
		assertThat(metadata().delete("delete/2", WriteOptions.ifVersion(1))).isTrue();
	}

	@Test
	void updateCreatesAMissingEntryAndModifiesAnExistingEntry() {
		MetadataEntry<Integer> created = metadata().update("update/1", Integer.class,
				(present) -> (present == null) ? 1 : present + 1);
		MetadataEntry<Integer> changed = metadata().update("update/1", Integer.class,
				(present) -> (present == null) ? 1 : present + 1);
		assertThat(created.version()).isEqualTo(1);
		assertThat(changed.value()).isEqualTo(2);
		assertThat(metadata().getEntry("update/1", Integer.class)).contains(changed);
	}

	@Test
	void listReturnsAllKeysThatStartWithThePrefixInOrder() {
		for (String key : List.of("list/c", "list/a", "list/b", "listing", "list")) {
			metadata().put(key, key);
		}
		assertThat(metadata().list("list/", String.class).values()).containsExactly("list/a", "list/b", "list/c");
		assertThat(metadata().list("list", String.class).values()).containsExactly("list", "list/a", "list/b", "list/c",
				"listing");
		assertThat(metadata().list("list/none/", String.class).entries()).isEmpty();
		MetadataList<String> first = metadata().list("list/", String.class, ReadOptions.limit(2));
		MetadataList<String> second = metadata().list("list/", String.class, ReadOptions.limit(2),
				ReadOptions.after("list/b"));
		assertThat(first.values()).containsExactly("list/a", "list/b");
		assertThat(first.more()).isTrue();
		assertThat(second.values()).containsExactly("list/c");
		assertThat(second.more()).isFalse();
	}

	@Test
	void listReturnsAllEntriesWhenTheResultExceedsOnePage() {
		for (int batch = 0; batch < 12; batch++) {
			Transaction transaction = Transaction.create();
			for (int i = 0; i < 100; i++) {
				transaction.thenPut("many/" + (1_000 + batch * 100 + i), batch * 100 + i);
			}
			metadata().commit(transaction);
		}
		MetadataList<Integer> all = metadata().list("many/", Integer.class);
		assertThat(all.values()).hasSize(1_200).isSorted();
		assertThat(all.more()).isFalse();
		assertThat(all.revision()).isPositive();
	}

	@Test
	void transactionRunsTheThenOrOtherwiseBranchDependingOnItsConditions() {
		MetadataEntry<Note> note = metadata().put("tx/notes/1", new Note("a", 1));
		Transaction move = Transaction.when("tx/notes/1")
			.isUnchanged(note)
			.and("tx/trash/1")
			.isAbsent()
			.thenPut("tx/trash/1", note.value())
			.thenDelete("tx/notes/1")
			.otherwiseGet("tx/notes/1");
		TransactionResult moved = metadata().commit(move);
		assertThat(moved.succeeded()).isTrue();
		assertThat(moved.entry("tx/trash/1", Note.class)).contains(new MetadataEntry<>("tx/trash/1", note.value(),
				moved.revision() - 1, moved.revision() - 1, 1, 0, null));
		assertThat(moved.deleted("tx/notes/1")).isTrue();
		TransactionResult again = metadata().commit(move);
		assertThat(again.succeeded()).isFalse();
		assertThat(again.entry("tx/notes/1", Note.class)).isEmpty();
	}

	@Test
	void transactionWithoutAnOtherwiseBranchThrowsAndReportsTheUnmetCondition() {
		metadata().put("tx/a", "1");
		metadata().put("tx/b", "2");
		Transaction transaction = Transaction.when("tx/a").isPresent().and("tx/b").isAbsent().thenDelete("tx/a");
		assertThatExceptionOfType(ConditionFailedException.class).isThrownBy(() -> metadata().commit(transaction))
			.withMessageContainingAll("transaction", "'tx/b'", "expected no entry", "version 1")
			.satisfies((ex) -> {
				assertThat(ex.key()).isEqualTo("tx/b");
				assertThat(ex.foundValue(String.class)).contains("2");
			});
		assertThat(metadata().get("tx/a", String.class)).contains("1");
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "/a", "a/", "a//b", "a\u0000b" })
	void malformedKeyIsRejectedByReadsWritesAndTransactions(String key) {
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> metadata().put(key, "x"));
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> metadata().delete(key));
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> metadata().get(key, String.class));
		assertThatNotApplied(Reason.INVALID_REQUEST)
			.isThrownBy(() -> metadata().get(key, String.class, ReadOptions.local()));
		assertThatNotApplied(Reason.INVALID_REQUEST)
			.isThrownBy(() -> metadata().update(key, String.class, (present) -> "x"));
		assertThatNotApplied(Reason.INVALID_REQUEST)
			.isThrownBy(() -> metadata().commit(Transaction.create().thenGet(key)));
	}

	@Test
	void reservedKeysAreReadOnly() {
		assertThatNotApplied(Reason.INVALID_REQUEST).isThrownBy(() -> metadata().put("_cluster/servers/x", "x"))
			.withMessage("put '_cluster/servers/x' was not applied because the key '_cluster/servers/x' is invalid: "
					+ "keys under '_cluster/' are reserved");
		assertThatNotApplied(Reason.INVALID_REQUEST)
			.isThrownBy(() -> metadata().commit(Transaction.create().thenDelete("_cluster/servers/x")));
		assertThat(metadata().getEntry("_cluster/servers/x", String.class)).isEmpty();
		assertThat(metadata().commit(Transaction.create().thenGet("_cluster/servers/x")).succeeded()).isTrue();
	}

	@Test
	void oversizedValueIsRejectedAndTheErrorNamesTheSizeLimitProperty() {
		assertThatNotApplied(Reason.LIMIT_EXCEEDED).isThrownBy(() -> metadata().put("large/1", new byte[70_112]))
			.withMessageContaining("70112")
			.withMessageContaining("submarine.cluster.metadata.max-value-size");
		assertThat(metadata().getEntry("large/1", byte[].class)).isEmpty();
	}

	@Test
	void entryIsDeletedWhenItsLeaseIsRevoked() {
		long lease = metadata().leases().grant(Duration.ofMinutes(1));
		MetadataEntry<String> bound = metadata().put("lease/1", "x", WriteOptions.lease(lease));
		assertThat(bound.leaseId()).isEqualTo(lease);
		assertThat(metadata().put("lease/1", "y", WriteOptions.ifUnchanged(bound)).leaseId()).isEqualTo(lease);
		assertThat(metadata().update("lease/1", String.class, (present) -> "z").leaseId()).isEqualTo(lease);
		assertThat(metadata().leases().keepAlive(lease)).isEqualTo(Duration.ofMinutes(1));
		metadata().leases().revoke(lease);
		assertThat(metadata().get("lease/1", String.class)).isEmpty();
	}

	@Test
	void usingARevokedLeaseFailsWithLeaseNotFound() {
		ClusterLeases leases = metadata().leases();
		long lease = leases.grant(Duration.ofMinutes(1));
		leases.revoke(lease);
		assertThatNotApplied(Reason.LEASE_NOT_FOUND).isThrownBy(() -> leases.keepAlive(lease));
		assertThatNotApplied(Reason.LEASE_NOT_FOUND).isThrownBy(() -> leases.revoke(lease));
		assertThatNotApplied(Reason.LEASE_NOT_FOUND)
			.isThrownBy(() -> metadata().put("lease/2", "x", WriteOptions.lease(lease)));
	}

	@Test
	void heldLeaseIsRevokedWhenItIsClosed() {
		try (ClusterLease lease = metadata().leases().hold(Duration.ofSeconds(30))) {
			metadata().put("lease/3", "x", WriteOptions.ifAbsent(), WriteOptions.lease(lease.id()));
			assertThat(lease.isHeld()).isTrue();
		}
		assertThat(metadata().get("lease/3", String.class)).isEmpty();
	}

	@Test
	void watchDeliversExistingEntriesAndThenLaterChangesInOrder() {
		metadata().put("watch/0", 0);
		metadata().put("watch", 0);
		List<MetadataChange<Integer>> seen = new CopyOnWriteArrayList<>();
		try (Watch watch = metadata().watch("watch/", Integer.class, seen::add)) {
			assertThat(seen).extracting(MetadataChange::key).containsExactly("watch/0");
			MetadataEntry<Integer> put = metadata().put("watch/1", 1);
			metadata().put("elsewhere/1", 1);
			metadata().delete("watch/0");
			await().until(() -> seen.size() == 3);
			assertThat(seen.get(1).entry()).isEqualTo(put);
			assertThat(seen.get(2).key()).isEqualTo("watch/0");
			assertThat(seen.get(2).value()).isEmpty();
			await().until(() -> watch.revision() >= seen.get(2).revision());
		}
	}

	@Test
	void keyWatchFromARevisionDeliversOnlyLaterChangesOfThatKey() {
		MetadataEntry<Integer> first = metadata().put("watch-after", 1);
		metadata().put("watch-after", 2);
		metadata().put("watch-after/all", 7);
		metadata().put("watch-after", 3);
		List<Integer> seen = new CopyOnWriteArrayList<>();
		try (Watch watch = metadata().watchKey("watch-after", Integer.class,
				(change) -> seen.add(change.value().orElseThrow()), WatchOptions.after(first.modRevision()))) {
			await().until(() -> seen.size() == 2);
			assertThat(watch.revision()).isGreaterThan(first.modRevision());
		}
		assertThat(seen).containsExactly(2, 3);
	}

	@Test
	void watchDeliversTheChangesOfATransactionInOneBatch() {
		List<List<String>> seen = new CopyOnWriteArrayList<>();
		WatchListener<MetadataChange<String>> listener = new WatchListener<>() {
			@Override
			public void onNext(MetadataChange<String> change) {
				throw new AssertionError("asked for single changes");
			}

			@Override
			public void onBatch(List<MetadataChange<String>> changes) {
				seen.add(changes.stream().map(MetadataChange::key).toList());
			}
		};
		try (Watch watch = metadata().watch("batch/", String.class, listener, WatchOptions.fromNow())) {
			metadata()
				.commit(Transaction.create().thenPut("batch/1", "x").thenPut("other/1", "x").thenPut("batch/2", "x"));
			metadata().put("batch/3", "x");
			await().until(() -> seen.size() == 2);
			assertThat(watch.revision()).isPositive();
		}
		assertThat(seen).containsExactly(List.of("batch/1", "batch/2"), List.of("batch/3"));
	}

}
