package io.submarine.cluster.internal.server.liveness;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Heartbeat;
import io.submarine.cluster.internal.protocol.KeepAlive;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.protocol.RequestRefusals;
import io.submarine.cluster.internal.server.read.PendingRead;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.Clock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a server renews leases only after a majority has confirmed its leadership.
 */
class HeartbeatsTests {

	private static final long TICK = TimeUnit.MILLISECONDS.toNanos(100);

	private static final long TTL_MILLIS = 1_000;

	private static final ServerAddress SELF = new ServerAddress("127.0.0.1", 1);

	private static final ServerAddress OTHER = new ServerAddress("127.0.0.1", 2);

	private final ClusterState state = ClusterStateMachine.apply(ClusterState.empty("c", DefaultLimits.limits()),
			CommandBatch.newBuilder()
				.addCommands(Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(TTL_MILLIS)))
				.build())
		.state();

	private final List<Long> expired = new ArrayList<>();

	private final RunningTime time = new RunningTime(TICK, 0);

	private final Leases leases = new Leases(() -> this.state, this.time,
			(command, applied, failed) -> this.expired.addAll(command.getLeaseExpire().getLeaseIdsList()), (count) -> {
			});

	private ServerAddress leader = SELF;

	/** The reads that wait until a majority has confirmed the leader. */
	private final List<PendingRead> rounds = new ArrayList<>();

	private final List<CallReply> answers = new ArrayList<>();

	private final List<Integer> counted = new ArrayList<>();

	private final Heartbeats heartbeats = new Heartbeats(
			() -> this.leader.equals(SELF) ? null : RequestRefusals.notLeader(this.leader), this.rounds::add,
			this.leases, new MemberTracker(() -> this.state, this.time, 1, () -> 0, (report, applied, failed) -> {
			}), this.counted::add);

	private long lease;

	private long now;

	@BeforeEach
	void lead() {
		this.lease = this.state.leaseIds().iterator().next();
		this.leases.startLeading(1);
	}

	private void renew(long id) {
		this.heartbeats.take(PendingKeepAlive.of(
				CallRequest.newBuilder().setId(id).setKeepAlive(KeepAlive.newBuilder().addLeaseIds(this.lease)).build(),
				Clock.SYSTEM, this.answers::add));
	}

	private void pass(long millis) {
		for (long end = this.now + TimeUnit.MILLISECONDS.toNanos(millis); this.now < end;) {
			this.now += TICK;
			this.time.tick(this.now);
			this.leases.expire();
			this.heartbeats.tick(this.now);
		}
	}

	@Test
	void leaderRenewsALeaseOnlyAfterAMajorityHasConfirmedItsLeadership() {
		renew(5);
		pass(100);
		assertThat(this.answers).isEmpty();
		this.rounds.get(0).proceed();
		assertThat(this.answers.get(0).getId()).isEqualTo(5);
		assertThat(this.answers.get(0).getKeepAlive().getTtlMillisList()).containsExactly(TTL_MILLIS);
	}

	@Test
	void heartbeatThatBypassesTheQueueIsCounted() {
		this.heartbeats.renew(KeepAlive.newBuilder().addHeartbeats(Heartbeat.getDefaultInstance()).build());
		assertThat(this.counted).containsExactly(1);
	}

	@Test
	void renewalsWithinOneTickShareOneLeadershipConfirmation() {
		for (long id = 1; id <= 1_000; id++) {
			renew(id);
		}
		pass(1_000);
		assertThat(this.rounds).hasSize(1);
		this.rounds.get(0).proceed();
		assertThat(this.answers).hasSize(1_000);
	}

	@Test
	void leaderWithoutAMajorityRenewsNoLease() {
		for (int i = 0; i < 20; i++) {
			renew(i);
			pass(100);
			this.rounds.get(i).refuse(RequestRefusals.noQuorum("no server answers"));
			assertThat(this.answers.get(i).getRefusal().getCode()).isEqualTo(Refusal.Code.NO_QUORUM);
		}
		assertThat(this.expired).containsExactly(this.lease);
	}

	@Test
	void pendingRenewalIsRejectedIfTheLeaderStepsDown() {
		renew(5);
		pass(TTL_MILLIS + 300);
		// The next leader may find the proposed expiry in its log and commit it.
		assertThat(this.expired).containsExactly(this.lease);
		this.leader = OTHER;
		this.leases.stopLeading();
		this.rounds.get(0).proceed();
		assertThat(this.answers.get(0).getRefusal().getCode()).isEqualTo(Refusal.Code.NOT_LEADER);
	}

	@Test
	void followerRejectsARenewalAndReturnsTheLeadersAddress() {
		this.leader = OTHER;
		renew(5);
		Refusal refusal = this.answers.get(0).getRefusal();
		assertThat(refusal.getCode()).isEqualTo(Refusal.Code.NOT_LEADER);
		assertThat(refusal.getLeader()).isEqualTo(OTHER.toString());
	}

}
