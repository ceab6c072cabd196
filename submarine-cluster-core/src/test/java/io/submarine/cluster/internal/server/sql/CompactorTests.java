package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.time.Instant;

import org.junit.jupiter.api.Test;

import io.submarine.cluster.internal.sqllog.RowId;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests when snapshots are taken, and when the rows before them are deleted. */
class CompactorTests extends LogTestSupport {

	/** A short change feed keeps overwritten values out of the snapshots. */
	private final LogInstance first = start("a",
			(options) -> options.limits = options.limits.toBuilder().setFeedMaxBytes(1 << 20).build());

	@Test
	void snapshotIsTakenWhenTheLogExceedsTheStateByFourMegabytes() {
		overwrite(4_800_000);
		advance(15);
		assertThat(this.database.seals()).hasSize(1);
		overwrite(1_000_000);
		advance(15);
		assertThat(this.database.seals()).hasSize(2);
		assertThat(this.first.server.databaseView().snapshotAt())
			.isEqualTo(Instant.ofEpochMilli(this.database.seals().get(0).timeMillis()));
		assertThat(this.first.server.databaseView().logBytes()).isBetween(5_800_000L, 5_900_000L);
	}

	@Test
	void logMayGrowToTheSizeOfALargeState() {
		for (int i = 0; i < 60; i++) {
			await(this.first.entries.put("k" + i, new byte[100_000]));
		}
		RowId snapshot = snapshot();
		overwrite(9_000_000);
		advance(15);
		assertThat(this.database.seals().get(0).row()).isEqualTo(snapshot);
		overwrite(3_000_000);
		advance(15);
		assertThat(this.database.seals().get(0).row()).isNotEqualTo(snapshot);
	}

	@Test
	void onlyTheHousekeeperTakesTheDailySnapshot() {
		start("b");
		this.database.stepClock(Duration.ofHours(23));
		advance(15);
		assertThat(this.database.seals()).hasSize(1);
		this.database.stepClock(Duration.ofHours(1));
		advance(25);
		assertThat(this.database.seals()).hasSize(2);
	}

	@Test
	void rowsAreKeptForTenMinutesAfterTheirSnapshot() {
		await(this.first.put("k"));
		RowId snapshot = snapshot();
		this.database.stepClock(Duration.ofMinutes(8));
		advance(110);
		assertThat(this.database.firstIndex()).isOne();
		advance(80);
		assertThat(this.database.firstIndex()).isEqualTo(snapshot.index());
		assertThat(this.first.server.databaseView().logRows())
			.isEqualTo(this.database.lastRow().id().index() - snapshot.index() + 1);
		assertThat(start("b").has("k")).isTrue();
	}

	@Test
	void rowsAreDeletedAlthoughSnapshotsAreTakenSeveralTimesPerMinute() {
		RowId snapshot = snapshot();
		this.database.stepClock(Duration.ofMinutes(10));
		for (int i = 0; i < 4; i++) {
			advance(20);
			snapshot();
		}
		assertThat(this.database.firstIndex()).isEqualTo(snapshot.index());
	}

	@Test
	void rowsBeforeACorruptSnapshotAreKeptUntilALaterSnapshotReplacesIt() {
		await(this.first.put("k"));
		this.database.corruptSnapshot(snapshot());
		passRetention();
		assertThat(this.database.firstIndex()).isOne();
		assertThat(start("b").has("k")).isTrue();
		RowId intact = snapshot();
		passRetention();
		assertThat(this.database.firstIndex()).isEqualTo(intact.index());
	}

	@Test
	void everyInstanceReportsForHowLongADeletionHasBeenDue() {
		LogInstance second = start("b");
		this.first.store.denyDeletions();
		snapshot();
		advance(70);
		assertThat(second.server.databaseView().compactionDelay()).isZero();
		passRetention();
		assertThat(this.first.server.databaseView().compactionDelay()).isGreaterThan(Duration.ofMinutes(1));
		assertThat(second.server.databaseView().compactionDelay()).isGreaterThan(Duration.ofMinutes(1));
		this.first.crash();
		advance(75);
		assertThat(second.server.databaseView().compactionDelay()).isZero();
	}

	@Test
	void noDelayAccumulatesWhileTheHousekeeperKeepsUpWithConstantLoad() {
		LogInstance second = start("b");
		for (int i = 0; i < 45; i++) {
			snapshot();
			advance(20);
		}
		assertThat(this.database.firstIndex()).isGreaterThan(1);
		assertThat(second.server.databaseView().compactionDelay()).isLessThan(Duration.ofSeconds(90));
	}

	private RowId snapshot() {
		await(this.first.server.takeSnapshot());
		return this.database.seals().get(0).row();
	}

	private void overwrite(int bytes) {
		for (int i = 0; i < bytes / 100_000; i++) {
			await(this.first.entries.put("k", new byte[100_000]));
		}
	}

}
