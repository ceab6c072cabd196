package io.submarine.cluster.internal.server.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.metadata.MetadataEntry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Tests updates on an instance whose copy of the entry is current, or is behind. */
class GuessedUpdateTests extends LogTestSupport {

	private final LogInstance updater = start("a");

	private final LogInstance rival = start("b");

	private final List<String> seen = new ArrayList<>();

	private long trips;

	@BeforeEach
	void storeEntry() {
		this.updater.store.reportRows();
		await(this.rival.put("session"));
		await(this.updater.entries.put("k", "old"));
		advance(1);
	}

	@Test
	void currentCopyNeedsOnlyTheWrite() {
		assertThat(update((value) -> value + "!").value()).isEqualTo("old!");
		assertThat(this.trips).isOne();
	}

	@Test
	void missingEntryIsCreatedWithOnlyTheWrite() {
		await(this.updater.entries.delete("k"));
		advance(1);
		assertThat(update((value) -> "first").value()).isEqualTo("first");
		assertThat(this.seen).containsExactly((String) null);
		assertThat(this.trips).isOne();
	}

	@Test
	void oldCopyIsReplacedByTheReplyToTheFailedWrite() {
		changeUnnoticed();
		assertThat(update((value) -> value + "!").value()).isEqualTo("new!");
		assertThat(this.seen).containsExactly("old", "new");
	}

	@Test
	void entryThatWasDeletedUnnoticedIsCreatedAgain() {
		await(this.rival.entries.delete("k"));
		assertThat(update((value) -> value + "!").value()).isEqualTo("null!");
	}

	@Test
	void valueThatIsUnchangedOnlyInTheOldCopyIsWritten() {
		changeUnnoticed();
		assertThat(update((value) -> "old").version()).isEqualTo(3);
		assertThat(await(this.rival.entries.get("k", String.class))).hasValue("old");
	}

	@Test
	void unchangedValueIsConfirmedByARead() {
		long appends = this.updater.store.appends();
		assertThat(update((value) -> value).version()).isOne();
		assertThat(this.seen).containsExactly("old");
		assertThat(this.trips).isOne();
		assertThat(this.updater.store.appends()).isEqualTo(appends);
	}

	@Test
	void exceptionForTheOldCopyDoesNotReachTheCaller() {
		changeUnnoticed();
		assertThat(update((value) -> {
			if (value.equals("old")) {
				throw new IllegalStateException("sold out");
			}
			return "sold";
		}).value()).isEqualTo("sold");
	}

	@Test
	void errorForTheOldCopyDoesNotReachTheCaller() {
		changeUnnoticed();
		assertThat(update((value) -> {
			assertThat(value).isEqualTo("new");
			return "checked";
		}).value()).isEqualTo("checked");
	}

	@Test
	void exceptionForTheCurrentValueReachesTheCallerAfterOneCallOfTheFunction() {
		IllegalStateException failure = new IllegalStateException("sold out");
		assertThatException().isThrownBy(() -> update((value) -> {
			throw failure;
		})).withCause(failure);
		assertThat(this.seen).containsExactly("old");
	}

	@Test
	void nullForTheOldCopyDoesNotFailTheUpdate() {
		changeUnnoticed();
		assertThat(update((value) -> value.equals("old") ? null : "set").value()).isEqualTo("set");
	}

	@Test
	void refusalCountsOnlyForTheCurrentValue() {
		String tooLarge = "x".repeat(200_000);
		changeUnnoticed();
		assertThat(update((value) -> value.equals("old") ? tooLarge : "small").value()).isEqualTo("small");
		assertThatException().isThrownBy(() -> update((value) -> tooLarge))
			.withCauseInstanceOf(NotAppliedException.class);
	}

	@Test
	void instanceWithARivalReadsFirst() {
		update((value) -> "mine");
		await(this.rival.entries.put("k", "other"));
		update((value) -> "mine");
		changeUnnoticed();
		this.seen.clear();
		update((value) -> "mine");
		assertThat(this.seen).containsExactly("new");
	}

	private void changeUnnoticed() {
		await(this.rival.entries.put("k", "new"));
	}

	private MetadataEntry<String> update(Function<String, String> change) {
		long before = this.updater.store.roundTrips();
		CompletableFuture<MetadataEntry<String>> update = this.updater.entries.update("k", String.class, (value) -> {
			this.seen.add(value);
			return change.apply(value);
		});
		MetadataEntry<String> result = await(update);
		this.trips = this.updater.store.roundTrips() - before;
		return result;
	}

}
