package io.submarine.cluster.internal.server.liveness;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.KeepAlive;
import io.submarine.cluster.internal.protocol.KeepAliveReply;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import io.submarine.cluster.internal.support.concurrent.TimeoutExtension;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests how a follower relays the heartbeats of its clients to the leader. */
class HeartbeatRelayTests {

	private static final ServerAddress LEADER = new ServerAddress("127.0.0.1", 1);

	private static final ServerAddress SELF = new ServerAddress("127.0.0.1", 3);

	private static final ServerAddress NEXT = new ServerAddress("127.0.0.1", 2);

	private ServerAddress leader = LEADER;

	private final List<Sent> sent = new ArrayList<>();

	private final List<CallReply> answers = new ArrayList<>();

	private final TimeoutExtension extension = new TimeoutExtension(new SimulatedScheduler());

	private final HeartbeatRelay relay = new HeartbeatRelay(SELF, () -> this.leader,
			(pending) -> pending.complete(renewed(pending.request())),
			(to, request, receiver) -> this.sent.add(new Sent(to, request, receiver)), this.extension, Clock.SYSTEM);

	private void ask(long id, long... leases) {
		KeepAlive.Builder asked = KeepAlive.newBuilder();
		for (long lease : leases) {
			asked.addLeaseIds(lease);
		}
		this.relay.take(PendingKeepAlive.of(
				CallRequest.newBuilder().setId(id).setTimeoutMillis(60_000).setKeepAlive(asked).build(), Clock.SYSTEM,
				this.answers::add));
	}

	private void tick() {
		this.relay.tick(System.nanoTime());
	}

	private static KeepAliveReply renewed(KeepAlive asked) {
		return KeepAliveReply.newBuilder().addAllTtlMillis(asked.getLeaseIdsList()).build();
	}

	@Test
	void heartbeatsOfAllClientsAreRelayedToTheLeaderInOneMessage() {
		for (long i = 0; i < 1_000; i++) {
			ask(i, 2 * i, 2 * i + 1);
		}
		tick();
		tick();
		assertThat(this.sent).hasSize(1);
		assertThat(this.sent.get(0).request.getKeepAlive().getRelayed()).isTrue();
		this.sent.get(0).answer();
		assertThat(this.answers).hasSize(1_000).allSatisfy((answer) -> {
			long first = 2 * answer.getId();
			assertThat(answer.getKeepAlive().getTtlMillisList()).containsExactly(first, first + 1);
		});
	}

	@Test
	void requestsWaitForTheNextLeader() {
		this.leader = null;
		ask(1, 5);
		tick();
		assertThat(this.answers).isEmpty();
		this.leader = NEXT;
		tick();
		this.sent.get(0).answer();
		assertThat(this.sent.get(0).to).isEqualTo(NEXT);
		assertThat(this.answers).hasSize(1);
	}

	@Test
	void requestIsRejectedIfNoLeaderIsElectedBeforeTheTimeout() {
		this.leader = null;
		ask(1, 5);
		this.relay.tick(System.nanoTime() + TimeUnit.SECONDS.toNanos(31));
		assertThat(this.answers.get(0).getRefusal().getCode()).isEqualTo(Refusal.Code.NO_QUORUM);
	}

	@Test
	void outcomeOfARelayedRequestIsUnknownIfTheLeaderIsLostAndNotReplaced() {
		ask(1, 5);
		tick();
		this.leader = null;
		this.sent.get(0).receiver.onFailure(new LinkException("lost", true, null));
		assertThat(this.answers).isEmpty();
		this.relay.tick(System.nanoTime() + TimeUnit.SECONDS.toNanos(31));
		assertThat(this.answers.get(0).getRefusal().getCode()).isEqualTo(Refusal.Code.OUTCOME_UNKNOWN);
	}

	@Test
	void serverThatHasBecomeLeaderHandlesAQueuedRequestLocally() {
		ask(1, 5);
		this.leader = SELF;
		tick();
		assertThat(this.sent).isEmpty();
		assertThat(this.answers.get(0).getKeepAlive().getTtlMillisList()).containsExactly(5L);
	}

	@Test
	void busyServerWaitsLongerBeforeItProbesTheLeader() {
		ask(1, 5);
		tick();
		this.sent.get(0).answer();
		this.extension.recordDelay(TimeoutExtension.MAX_NANOS);
		ask(2, 5);
		long start = System.nanoTime();
		this.relay.tick(start);
		this.relay.tick(start + TimeUnit.SECONDS.toNanos(5));
		assertThat(this.sent).hasSize(2);
		this.relay.tick(start + TimeUnit.SECONDS.toNanos(7));
		this.sent.get(2).answer();
		assertThat(this.relay.isUnanswered()).isFalse();
	}

	@Test
	void responseThatArrivesAfterAProbeIsStillDelivered() {
		ask(1, 5);
		tick();
		this.sent.get(0).answer();
		ask(2, 5);
		tick();
		this.relay.tick(System.nanoTime() + TimeUnit.SECONDS.toNanos(3));
		this.sent.get(1).answer();
		assertThat(this.answers).hasSize(2).allMatch(CallReply::hasKeepAlive);
	}

	@Test
	void unansweredRequestIsSentToTheNextLeaderAndAnsweredOnce() {
		ask(1, 5);
		long now = System.nanoTime();
		this.relay.tick(now);
		this.leader = NEXT;
		this.relay.tick(now);
		assertThat(this.sent).extracting(Sent::to).containsExactly(LEADER, NEXT);
		this.sent.forEach(Sent::answer);
		assertThat(this.answers).hasSize(1);
	}

	/** A message to a server. */
	private record Sent(ServerAddress to, CallRequest request, ReplyReceiver receiver) {

		void answer() {
			this.receiver.onReply(CallReply.newBuilder()
				.setId(this.request.getId())
				.setKeepAlive(renewed(this.request.getKeepAlive()))
				.build());
		}

	}

}
