package io.submarine.cluster.internal.server.sql;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.submarine.cluster.internal.lock.LockRequest;
import io.submarine.cluster.internal.protocol.Keys;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests which statements a write needs, on a database whose appends return rows. */
class RoundTripsTests extends LogTestSupport {

	private final LogInstance first = start("a");

	private final LogInstance second = start("b");

	@BeforeEach
	void openSessions() {
		this.first.store.reportRows();
		await(this.first.put("session"));
		await(this.second.put("session"));
		advance(1);
		await(this.first.read("session"));
	}

	@Test
	void writeNeedsNoPoll() {
		long polls = this.first.store.polls();
		await(this.first.put("k"));
		assertThat(this.first.has("k")).isTrue();
		assertThat(this.first.store.polls()).isEqualTo(polls);
	}

	@Test
	void writeIsAppliedAfterTheRowOfAnotherInstanceInOneRoundTrip() {
		await(this.second.entries.increment("n", 1));
		assertThat(this.first.has("n")).isFalse();
		long trips = this.first.store.roundTrips();
		assertThat(await(this.first.entries.increment("n", 1))).isEqualTo(2);
		assertThat(this.first.store.roundTrips()).isEqualTo(trips + 1);
	}

	@Test
	void pollOfAFormerPrimaryCausesNeitherAnOldReadNorAReload() {
		this.first.store.pollFormerPrimary();
		await(this.first.put("own"));
		await(this.second.put("other"));
		assertThat(await(this.first.read("other"))).isTrue();
		assertThat(this.first.server.restarts()).isZero();
	}

	@Test
	void writeAfterAPauseIsAnnouncedInTheSameRoundTrip() {
		for (int i = 0; i < 3; i++) {
			this.time.advance(Duration.ofMillis(3));
			long before = this.first.store.announcements();
			long trips = this.first.store.roundTrips();
			await(this.first.put("k" + i));
			advance(0);
			assertThat(this.first.store.announcements()).isEqualTo(before + 1);
			assertThat(this.first.store.roundTrips()).isEqualTo(trips + 1);
		}
	}

	@Test
	void furtherWritesShareANotificationThatFollowsWithinTwoMilliseconds() {
		await(this.first.put("k"));
		advance(0);
		long before = this.first.store.announcements();
		for (int i = 0; i < 5; i++) {
			await(this.first.put("k" + i));
		}
		this.time.advance(Duration.ofMillis(2));
		assertThat(this.first.store.announcements()).isEqualTo(before + 1);
	}

	@Test
	void longSeriesIsAnnouncedEveryTenMillisecondsWithoutFurtherRoundTrips() {
		long announcements = this.first.store.announcements();
		long trips = this.first.store.roundTrips();
		for (int i = 0; i < 25; i++) {
			this.first.store.duringNextAppend(() -> this.time.advance(Duration.ofMillis(2)));
			await(this.first.put("k" + i));
		}
		assertThat(this.first.store.announcements()).isEqualTo(announcements + 5);
		assertThat(this.first.store.roundTrips()).isEqualTo(trips + 25);
	}

	@Test
	void instanceThatWritesContinuouslyIsToldOnlyOfTheEndOfASeriesDespiteJitter() {
		IntStream.range(0, 40).forEach((i) -> writeOnBoth(0));
		long before = this.first.store.announcements();
		IntStream.range(0, 20).forEach((i) -> writeOnBoth((i % 5 == 0) ? 8 : 0));
		assertThat(this.first.store.announcements()).isEqualTo(before);
		this.time.advance(Duration.ofMillis(20));
		assertThat(this.first.store.announcements()).isEqualTo(before + 1);
	}

	@Test
	void instanceThatHasStoppedWritingIsNotifiedAgain() {
		IntStream.range(0, 40).forEach((i) -> writeOnBoth(0));
		this.time.advance(Duration.ofMillis(30));
		long before = this.first.store.announcements();
		await(this.first.put("k"));
		advance(0);
		assertThat(this.first.store.announcements()).isEqualTo(before + 1);
	}

	@Test
	void instancesThatRespondToEachOtherAnnounceEachRow() {
		long before = this.first.store.announcements();
		IntStream.range(0, 60).forEach((i) -> writeOnBoth(5));
		assertThat(this.first.store.announcements()).isEqualTo(before + 60);
	}

	/** The append of the first instance takes 5 ms. */
	private void writeOnBoth(long pauseMillis) {
		this.time.advance(Duration.ofMillis(pauseMillis));
		this.first.store.duringNextAppend(() -> {
			await(this.second.put("other"));
			this.time.advance(Duration.ofMillis(5));
		});
		await(this.first.put("own"));
	}

	@Test
	void announcedRowWaitsBrieflyForAnAppendThatIsUnderWay() {
		start("c");
		advance(2);
		List<Boolean> applied = new ArrayList<>();
		this.first.store.duringNextAppend(() -> {
			await(this.second.put("other"));
			this.time.advance(Duration.ofMillis(1));
			this.first.store.deliverNotification();
			this.time.advance(Duration.ofMillis(20));
			applied.add(this.first.has("other"));
			this.time.advance(Duration.ofMillis(15));
			applied.add(this.first.has("other"));
		});
		await(this.first.put("own"));
		assertThat(applied).containsExactly(false, true);
	}

	@Test
	void notificationOfALaterRowReplacesThatOfAnEarlierRow() {
		await(this.first.put("announced"));
		await(this.first.put("pending"));
		long before = this.first.store.announcements();
		await(this.second.put("later"));
		this.first.store.deliverNotification();
		this.time.advance(Duration.ofMillis(20));
		assertThat(this.first.store.announcements()).isEqualTo(before);
	}

	@Test
	void notificationOfAnAppliedRowCausesNoPoll() {
		await(this.second.put("other"));
		await(this.first.put("own"));
		long polls = this.first.store.polls();
		this.first.store.deliverNotification();
		advance(0);
		assertThat(this.first.store.polls()).isEqualTo(polls);
	}

	@Test
	void releaseStoresTheTicketOfTheNextLocalWaiterInTheSameRow() {
		LockRequest holder = acquire(this.first);
		LockRequest next = this.first.lock();
		advance(0);
		long appends = this.first.store.appends();
		holder.end();
		await(1, () -> LogInstance.isHeld(next));
		assertThat(this.first.store.appends()).isEqualTo(appends + 1);
		assertThat(next.result().join().token()).isGreaterThan(holder.result().join().token());
	}

	@Test
	void localWaiterDoesNotOvertakeAnotherInstanceAtTheRelease() {
		LockRequest holder = acquire(this.first);
		LockRequest local = this.first.lock();
		LockRequest remote = this.second.lock();
		advance(1);
		holder.end();
		await(1, () -> LogInstance.isHeld(remote));
		assertThat(local.result()).isNotDone();
		remote.end();
		await(1, () -> LogInstance.isHeld(local));
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void handOverWithAnUnknownOutcomeLeavesNoTicketBehind(boolean late) {
		LockRequest holder = acquire(this.first);
		LockRequest next = this.first.lock();
		advance(0);
		if (late) {
			this.first.store.delayNextAppend();
		}
		else {
			this.first.store.loseNextResponse();
		}
		holder.end();
		advance(0);
		next.end();
		advance(1);
		this.database.deliverLateStatements();
		advance(1);
		assertThat(state(this.second).list(Keys.TICKETS, "", 0).getEntriesList()).isEmpty();
		acquire(this.second);
	}

	@Test
	void rowThatItsWriterHasNotConfirmedIsAppliedOnceAndOnlyAfterALaterRow() {
		this.first.store.dieBeforeNextConfirmation();
		CompletableFuture<Long> increment = this.first.entries.increment("n", 1);
		long appends = this.first.store.appends();
		await(1, () -> this.first.store.appends() > appends);
		this.first.scheduler.pause(Duration.ofSeconds(1));
		assertThat(await(this.second.read("n"))).isFalse();
		assertThat(await(this.second.entries.increment("n", 1))).isEqualTo(2);
		assertThat(await(increment)).isOne();
		assertThat(await(this.first.entries.increment("n", 1))).isEqualTo(3);
	}

	@Test
	void eachNotificationCausesAPollAtOnceInASmallCluster() {
		for (String key : new String[] { "k1", "k2" }) {
			await(this.first.put(key));
			this.second.store.deliverNotification();
			advance(0);
			assertThat(this.second.has(key)).isTrue();
		}
	}

}
