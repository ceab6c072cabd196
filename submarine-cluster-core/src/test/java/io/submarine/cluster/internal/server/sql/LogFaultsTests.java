package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Test;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.internal.lock.LockRequest;
import io.submarine.cluster.metadata.WriteOptions;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests writes, reads, locks and expiry while the database or an instance fails. */
class LogFaultsTests extends LogTestSupport {

	private final LogInstance first = start("a");

	@Test
	void visibleRowIsNotAcknowledgedUntilACommitIsConfirmed() {
		await(this.first.put("session"));
		this.database.loseStandby();
		CompletableFuture<?> write = this.first.put("k");
		advance(1);
		assertThat(this.first.has("k")).isTrue();
		assertThat(write).isNotDone();
		this.database.regainStandby();
		await(write);
	}

	@Test
	void writeWhoseResponseIsLostIsAppliedOnce() {
		await(this.first.entries.increment("n", 1));
		this.first.store.loseNextResponse();
		assertThat(await(this.first.entries.increment("n", 1))).isEqualTo(2);
		assertThat(await(this.first.entries.increment("n", 1))).isEqualTo(3);
	}

	@Test
	void writeThatArrivesBeforeItsRetryIsAppliedOnce() {
		await(this.first.entries.increment("n", 1));
		this.first.store.delayNextAppend();
		CompletableFuture<Long> write = this.first.entries.increment("n", 1);
		advance(0);
		this.database.deliverLateStatements();
		assertThat(await(write)).isEqualTo(2);
		assertThat(await(this.first.entries.increment("n", 1))).isEqualTo(3);
	}

	@Test
	void rowIsNotAppliedBeforeItsPredecessor() {
		LogInstance second = start("b");
		await(this.first.put("session"));
		second.scheduler.pause(Duration.ofMillis(200));
		await(this.first.put("k1"));
		await(this.first.put("k2"));
		second.store.showNextRowsOutOfOrder();
		advance(1);
		assertThat(second.has("k1")).isTrue();
		assertThat(second.has("k2")).isTrue();
	}

	@Test
	void formerPrimaryServesNoReadAfterFiveSeconds() {
		LogInstance second = start("b");
		advance(1);
		// Without an append, no failure tells the instance that something is wrong.
		second.scheduler.pause(Duration.ofSeconds(6));
		second.store.stayWithFormerPrimary();
		await(this.first.put("k"));
		await(6, () -> !second.scheduler.isPaused());
		CompletableFuture<Boolean> read = second.read("k");
		advance(1);
		assertThat(read).isNotDone();
		second.store.leaveFormerPrimary();
		assertThat(await(read)).isTrue();
	}

	@Test
	void waiterDoesNotActOnAnExpiryThatAFailoverCanUndo() {
		LogInstance second = start("b");
		LockRequest holder = acquire(second);
		LockRequest waiter = this.first.lock();
		advance(1);
		second.store.setDisconnected(true);
		this.database.loseStandbyAt((content) -> parse(content).getCommandsList()
			.stream()
			.anyMatch((command) -> command.hasLeaseMark() || command.hasLeaseExpire()));
		await(11, () -> !this.database.confirmsCommits());
		advance(2);
		assertThat(waiter.result()).isNotDone();
		this.database.failOver();
		second.store.setDisconnected(false);
		await(3, () -> LogInstance.isHeld(holder));
	}

	@Test
	void lockOfACrashedHousekeeperMovesAfterItsTimeToLive() {
		acquire(this.first);
		LockRequest waiter = start("b").lock();
		this.first.crash();
		advance(8);
		assertThat(waiter.result()).isNotDone();
		await(3, () -> LogInstance.isHeld(waiter));
	}

	@Test
	void holderKeepsItsLockIfItReconnectsSoonAfterAnOutage() {
		LogInstance second = start("b");
		LockRequest holder = acquire(second);
		LockRequest waiter = this.first.lock();
		advance(1);
		second.store.setDisconnected(true);
		advance(4);
		this.database.setDown(true);
		advance(60);
		assertThat(LogInstance.isHeld(holder)).isFalse();
		this.database.setDown(false);
		advance(5);
		second.store.setDisconnected(false);
		await(4, () -> LogInstance.isHeld(holder));
		assertThat(waiter.result()).isNotDone();
	}

	@Test
	void outageChangesTheStatusAfterTwoSeconds() {
		LogInstance degrading = start("b", (options) -> options.localReadsDuringOutage = true);
		this.database.setDown(true);
		advance(1);
		assertThat(this.first.server.view().status()).isEqualTo(ClusterStatus.AVAILABLE);
		advance(2);
		assertThat(this.first.server.view().status()).isEqualTo(ClusterStatus.UNAVAILABLE);
		assertThat(this.first.server.databaseView().problem()).isEqualTo("The database is down.");
		assertThat(this.first.server.local().localReadRefusal()).isNotNull();
		assertThat(this.first.server.local().stalenessMillis()).isGreaterThanOrEqualTo(3_000);
		assertThat(degrading.server.view().status()).isEqualTo(ClusterStatus.READ_ONLY);
		assertThat(degrading.server.local().localReadRefusal()).isNull();
		this.database.setDown(false);
		await(2, () -> this.first.server.view().status() == ClusterStatus.AVAILABLE);
	}

	@Test
	void entryExpiresOnTimeAfterTheClockOfTheDatabaseHasFallenBack() {
		await(this.first.entries.put("k", new byte[1], WriteOptions.expireAfter(Duration.ofSeconds(10))));
		this.database.stepClock(Duration.ofHours(-1));
		advance(9);
		assertThat(this.first.has("k")).isTrue();
		await(3, () -> !this.first.has("k"));
	}

	@Test
	void smallSetbackOfTheClockDelaysAnExpiryWithoutFloodingTheLog() {
		await(this.first.entries.put("k", new byte[1], WriteOptions.expireAfter(Duration.ofMillis(10))));
		long before = this.database.lastRow().id().index();
		this.database.stepClock(Duration.ofSeconds(-30));
		await(32, () -> !this.first.has("k"));
		assertThat(this.database.lastRow().id().index() - before).isLessThan(100);
	}

}
