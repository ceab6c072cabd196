package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.NotAppliedException;
import io.submarine.cluster.RequestId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.PendingWrite.Attempt;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.Reply;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.Mockito.mock;

class WriteQueueTests {

	private static final long SESSION = 7;

	private static final Refusal NOT_LEADER = Refusal.newBuilder().setCode(Refusal.Code.NOT_LEADER).build();

	private final WriteQueue queue = new WriteQueue(10);

	private final ServerRoute leader = ServerRoute.over(mock(Connector.class), ServerAddress.parse("10.0.0.1:6060"),
			() -> 0);

	private final List<PendingWrite> lost = new ArrayList<>();

	@BeforeEach
	void letChangesFlow() {
		this.queue.openSession(SESSION);
		assertThat(next()).isNull();
	}

	private Attempt next() {
		return next(1);
	}

	private Attempt next(long term) {
		this.queue.begin();
		return this.queue.next(this.leader, term, this.lost);
	}

	/**
	 * The rejection of the first write has not arrived yet when another server reports
	 * the new term.
	 */
	@Test
	void inFlightWriteIsResentBeforeNewWritesWhenTheSameLeaderIsReelected() {
		PendingWrite first = write("a");
		Attempt sent = this.queue.admit(first);
		this.queue.leaderFound(this.leader, 2);
		PendingWrite second = write("b");
		assertThat(this.queue.admit(second)).isNull();
		assertThat(next(2).write).isSameAs(first);
		assertThat(this.queue.retry(sent, false, NOT_LEADER, null)).isFalse();
		assertThat(next(2).write).isSameAs(second);
	}

	@Test
	void rejectedWriteOfAnExpiredSessionIsNotResentAfterWritesOfTheNextSession() {
		PendingWrite first = write("a");
		Attempt sent = this.queue.admit(first);
		this.queue.endSession(SESSION);
		this.queue.openSession(SESSION + 1);
		PendingWrite second = write("b");
		assertThat(this.queue.admit(second)).isNull();
		assertThat(next().write).isSameAs(second);
		this.queue.retry(sent, false, NOT_LEADER, null);
		PendingWrite third = write("c");
		assertThat(this.queue.admit(third)).isNull();
		assertThat(next().write).isSameAs(third);
		assertThat(this.lost).containsExactly(first);
		assertThat(first.maybeApplied()).isFalse();
	}

	@Test
	void writesAreResentInOrderWhenTheirRejectionsArriveOutOfOrder() {
		Attempt first = this.queue.admit(write("a"));
		Attempt second = this.queue.admit(write("b"));
		this.queue.retry(second, false, NOT_LEADER, null);
		assertThat(next()).isNull();
		this.queue.retry(first, false, NOT_LEADER, null);
		assertThat(next().write).isSameAs(first.write);
		assertThat(next().write).isSameAs(second.write);
	}

	@Test
	void newWritesWaitForInFlightWritesAfterAConnectionFailure() {
		Attempt first = this.queue.admit(write("a"));
		Attempt second = this.queue.admit(write("b"));
		this.queue.abandon(first.write);
		this.queue.retry(first, true, null, new LinkException("timed out", true, null));
		assertThat(this.queue.admit(write("c"))).isNull();
		assertThat(next()).as("sent while the leader can still reject the second write").isNull();
		this.queue.finish(second, Reply.getDefaultInstance());
		assertThat(next().flow).isGreaterThan(first.flow);
	}

	@Test
	void writesSentAfterAReconnectAreMarkedAsNewerThanWritesOnTheOldConnection() {
		Attempt first = this.queue.admit(write("a"));
		this.queue.abandon(first.write);
		ServerRoute reconnected = ServerRoute.over(mock(Connector.class), this.leader.identity, () -> 0);
		this.queue.leaderFound(reconnected, 1);
		assertThat(this.queue.admit(write("b"))).isNull();
		assertThat(this.queue.next(reconnected, 1, this.lost).flow).isGreaterThan(first.flow);
	}

	@Test
	void clientSessionIsNotClosedWhileAnAbandonedWriteIsStillInFlight() {
		Attempt sent = this.queue.admit(write("a"));
		this.queue.abandon(sent.write);
		assertThat(this.queue.endSessionIfUnused(SESSION)).isFalse();
		this.queue.finish(sent, Reply.getDefaultInstance());
		assertThat(this.queue.endSessionIfUnused(SESSION)).isTrue();
	}

	@Test
	void onlyTheNewestResultsOfTimedOutWritesAreRetained() {
		for (int i = 0; i < 11; i++) {
			Attempt sent = this.queue.admit(write("a"));
			this.queue.abandon(sent.write);
			this.queue.finish(sent, Reply.getDefaultInstance());
		}
		assertThat(this.queue.lateResult(new RequestId(SESSION, 1))).isNull();
		assertThat(this.queue.lateResult(new RequestId(SESSION, 2))).isNotNull();
	}

	@Test
	void sizeOfWritesInFlightIsLimited() {
		WriteQueue small = new WriteQueue(10, 1);
		PendingWrite alone = write("a");
		small.admit(alone);
		assertThatExceptionOfType(NotAppliedException.class).isThrownBy(() -> small.admit(write("b")))
			.withMessageContaining("a quarter of the maximum heap size");
		small.abandon(alone);
		small.admit(write("b"));
	}

	private static PendingWrite write(String key) {
		return new PendingWrite(mock(WriteDispatcher.class), mock(ClientThread.class), "put '" + key + "'",
				Calls.put(key, "v"), Duration.ofMinutes(1));
	}

	@Test
	void lateResponseCompletesAResubmittedWriteWithoutResendingIt() {
		PendingWrite write = write("a");
		Attempt sent = this.queue.admit(write);
		assertThat(this.queue.abandon(write)).isTrue();
		PendingWrite again = this.queue.revive(new RequestId(SESSION, sent.number), (what, command) -> write("a"));
		var _ = this.queue.finish(sent, Reply.getDefaultInstance());
		assertThat(next()).as("sent again, below what is acknowledged").isNull();
		assertThat(again.state).isEqualTo(PendingWrite.State.DONE);
	}

	/** The exception for a timeout is chosen after the queue's monitor is released. */
	@Test
	void resultThatArrivesWhileAWriteTimesOutDoesNotMarkItAsNotApplied() {
		PendingWrite write = write("a");
		Attempt sent = this.queue.admit(write);
		assertThat(this.queue.abandon(write)).isTrue();
		assertThat(this.queue.finish(sent, Reply.getDefaultInstance())).isNull();
		assertThat(write.maybeApplied()).isTrue();
	}

	@Test
	void rejectionOfOneWriteDoesNotMarkOtherInFlightWritesAsNotApplied() {
		PendingWrite first = write("a");
		PendingWrite second = write("b");
		Attempt sentFirst = this.queue.admit(first);
		Attempt sentSecond = this.queue.admit(second);
		assertThat(this.queue.retry(sentFirst, false, NOT_LEADER, null)).isTrue();
		assertThat(this.queue.rejectWaiting((waiting) -> true)).containsExactly(first);
		this.queue.retry(sentSecond, false, NOT_LEADER, null);
		assertThat(this.queue.rejectWaiting((waiting) -> true)).containsExactly(second);
	}

	@Test
	void writeWithALostResponseIsNotMarkedAsNotAppliedWhenItsRetryIsRejected() {
		PendingWrite write = write("a");
		Attempt unanswered = this.queue.admit(write);
		this.queue.retry(unanswered, true, null, null);
		Attempt refused = next();
		this.queue.retry(refused, false, NOT_LEADER, null);
		assertThat(this.queue.rejectWaiting((waiting) -> true)).isEmpty();
		this.queue.retry(unanswered, false, NOT_LEADER, null);
		assertThat(this.queue.isWaiting()).isTrue();
	}

}
