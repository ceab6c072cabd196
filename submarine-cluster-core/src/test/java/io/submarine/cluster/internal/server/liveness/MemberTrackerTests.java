package io.submarine.cluster.internal.server.liveness;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Heartbeat;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.LeaseRevoke;
import io.submarine.cluster.internal.protocol.Member;
import io.submarine.cluster.internal.protocol.MemberReport;
import io.submarine.cluster.internal.protocol.MemberState;
import io.submarine.cluster.internal.protocol.MemberStatus;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how the state of members is derived from their heartbeats, with a simulated
 * clock.
 */
class MemberTrackerTests {

	private static final Duration TICK = Duration.ofMillis(100);

	private static final Duration HEARTBEAT = Duration.ofSeconds(3);

	private static final Duration TTL = Duration.ofSeconds(9);

	private static final Duration INTERVAL = Duration.ofSeconds(10);

	private static final String KEY = "_cluster/interpreters/a";

	private ClusterState state = ClusterState.empty("c", DefaultLimits.limits());

	private final List<MemberReport> reports = new ArrayList<>();

	private final RunningTime time = new RunningTime(TICK.toNanos(), 0);

	private final MemberTracker tracker = new MemberTracker(() -> this.state, this.time, INTERVAL.toNanos(),
			() -> this.wall, this::propose);

	private long wall = 1_000_000;

	private long now;

	private boolean refusing;

	@BeforeEach
	void lead() {
		this.tracker.startLeading();
	}

	private void propose(Command command, Runnable applied, Runnable failed) {
		this.reports.add(command.getMemberReport());
		if (this.refusing) {
			failed.run();
		}
		else {
			apply(command);
			applied.run();
		}
	}

	private Reply apply(Command command) {
		ClusterStateMachine.Applied applied = ClusterStateMachine.apply(this.state,
				CommandBatch.newBuilder().addCommands(command).build());
		this.state = applied.state();
		return applied.replies().get(0);
	}

	private long join(String key) {
		long lease = apply(
				Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(TTL.toMillis())).build())
			.getLease()
			.getId();
		Reply reply = apply(Command.newBuilder()
			.setReservedKeys(true)
			.setPut(Put.newBuilder().setKey(key).setLeaseId(lease))
			.build());
		assertThat(reply.hasPut()).isTrue();
		return lease;
	}

	private long heartbeat(String key, long lease, String usage) {
		return this.tracker.heartbeat(Heartbeat.newBuilder()
			.setKey(key)
			.setLeaseId(lease)
			.setIntervalMillis((int) HEARTBEAT.toMillis())
			.setUsage(ByteString.copyFromUtf8(usage))
			.build());
	}

	private void pass(Duration passing) {
		for (long end = this.now + passing.toNanos(); this.now < end;) {
			this.now += TICK.toNanos();
			this.time.tick(this.now);
			this.tracker.tick();
		}
	}

	private MemberStatus status(String key) {
		return this.state.members(key, "", 0)
			.getMembersList()
			.stream()
			.filter(Member::hasStatus)
			.map(Member::getStatus)
			.findFirst()
			.orElse(null);
	}

	@Test
	void livenessCheckIsScheduledWhenAMemberJoinsOrItsHeartbeatBecomesOverdue() {
		pass(TICK);
		assertThat(this.tracker.nanosUntilDue()).isEqualTo(INTERVAL.minus(TICK).toNanos());
		heartbeat(KEY, join(KEY), "usage");
		assertThat(this.tracker.nanosUntilDue()).isZero();
		pass(TICK);
		assertThat(this.tracker.nanosUntilDue())
			.isEqualTo(HEARTBEAT.multipliedBy(5).dividedBy(2).minus(TICK).toNanos());
	}

	@Test
	void heartbeatsOfAllMembersAreReplicatedInOneRaftCommandPerInterval() {
		List<String> keys = IntStream.range(0, 50).mapToObj((i) -> KEY + i).toList();
		List<Long> leases = keys.stream().map(this::join).toList();
		for (int round = 0; round < 10; round++) {
			for (int i = 0; i < 50; i++) {
				assertThat(heartbeat(keys.get(i), leases.get(i), "{\"n\":" + round + "}")).isEqualTo(leases.get(i));
			}
			pass(HEARTBEAT);
		}
		assertThat(this.reports).hasSize(3).allSatisfy((report) -> assertThat(report.getMembersCount()).isEqualTo(50));
		assertThat(status(KEY + "7").getUsage().toStringUtf8()).isEqualTo("{\"n\":9}");
	}

	@Test
	void noMemberStatusIsReplicatedWhenNoHeartbeatsArrive() {
		pass(INTERVAL.multipliedBy(5));
		assertThat(this.reports).isEmpty();
	}

	@Test
	void suspectAndRecoveredMembersAreReportedImmediatelyAndOnlyOnce() {
		long lease = join(KEY);
		heartbeat(KEY, lease, "");
		pass(HEARTBEAT.multipliedBy(2));
		assertThat(this.reports).isEmpty();
		pass(HEARTBEAT);
		assertThat(this.reports).hasSize(1);
		assertThat(status(KEY).getState()).isEqualTo(MemberState.MEMBER_STATE_SUSPECT);
		heartbeat(KEY, lease, "");
		pass(TICK);
		assertThat(this.reports).hasSize(2);
		assertThat(status(KEY).getState()).isEqualTo(MemberState.MEMBER_STATE_UP);
	}

	@Test
	void membersThatMissHeartbeatsTogetherAreMarkedSuspectInOneRaftCommand() {
		IntStream.range(0, 100).forEach((i) -> heartbeat(KEY + i, join(KEY + i), ""));
		pass(HEARTBEAT.multipliedBy(3));
		assertThat(this.reports).hasSize(1);
		assertThat(this.reports.get(0).getMembersCount()).isEqualTo(100);
	}

	@Test
	void memberStatusUpdateIsRetriedIfItWasNotApplied() {
		long lease = join(KEY);
		heartbeat(KEY, lease, "{}");
		this.refusing = true;
		pass(HEARTBEAT.multipliedBy(3));
		assertThat(this.reports).hasSizeGreaterThan(1);
		this.refusing = false;
		pass(TICK);
		assertThat(status(KEY).getState()).isEqualTo(MemberState.MEMBER_STATE_SUSPECT);
		this.refusing = true;
		heartbeat(KEY, lease, "{}");
		pass(INTERVAL.plus(TICK));
		this.refusing = false;
		heartbeat(KEY, lease, "{\"late\":1}");
		pass(INTERVAL);
		assertThat(status(KEY).getUsage().toStringUtf8()).isEqualTo("{\"late\":1}");
	}

	@Test
	void heartbeatWithTheOldLeaseIsIgnoredAfterAMemberRejoins() {
		long old = join(KEY);
		heartbeat(KEY, old, "");
		long present = join(KEY);
		assertThat(heartbeat(KEY, present, "{\"new\":1}")).isEqualTo(present);
		assertThat(heartbeat(KEY, old, "{\"old\":1}")).isEqualTo(present);
		pass(INTERVAL);
		assertThat(status(KEY).getLeaseId()).isEqualTo(present);
		assertThat(status(KEY).getUsage().toStringUtf8()).isEqualTo("{\"new\":1}");
	}

	@Test
	void lateHeartbeatDoesNotBringADeletedMemberBack() {
		long lease = join(KEY);
		heartbeat(KEY, lease, "{}");
		apply(Command.newBuilder().setLeaseRevoke(LeaseRevoke.newBuilder().setLeaseId(lease)).build());
		assertThat(heartbeat(KEY, lease, "{}")).isZero();
		pass(INTERVAL.multipliedBy(3));
		assertThat(this.reports).isEmpty();
		assertThat(this.state.members("", "", 0).getMembersList()).isEmpty();
	}

	@Test
	void newLeaderRestartsTheHeartbeatTimeoutOfEveryMember() {
		long lease = join(KEY);
		for (int i = 0; i < 4; i++) {
			heartbeat(KEY, lease, "{\"before\":1}");
			pass(HEARTBEAT);
		}
		this.tracker.stopLeading();
		heartbeat(KEY, lease, "{}");
		pass(Duration.ofMinutes(1));
		this.reports.clear();
		this.tracker.startLeading();
		pass(HEARTBEAT.multipliedBy(2));
		assertThat(this.reports).isEmpty();
		pass(HEARTBEAT);
		assertThat(this.reports).hasSize(1);
		assertThat(status(KEY).getState()).isEqualTo(MemberState.MEMBER_STATE_SUSPECT);
		assertThat(status(KEY).getUsage().toStringUtf8()).isEqualTo("{\"before\":1}");
		assertThat(status(KEY).getHeartbeatMillis()).isEqualTo(1_000_000);
	}

	@Test
	void memberStaysSuspectAfterALeaderChangeUntilItsNextHeartbeat() {
		long lease = join(KEY);
		pass(INTERVAL);
		heartbeat(KEY, lease, "");
		pass(HEARTBEAT.multipliedBy(3));
		assertThat(status(KEY).getState()).isEqualTo(MemberState.MEMBER_STATE_SUSPECT);
		this.tracker.stopLeading();
		this.reports.clear();
		this.tracker.startLeading();
		pass(HEARTBEAT);
		assertThat(this.reports).isEmpty();
		heartbeat(KEY, lease, "");
		pass(TICK);
		assertThat(status(KEY).getState()).isEqualTo(MemberState.MEMBER_STATE_UP);
	}

	@Test
	void memberThatNeverSendsAHeartbeatBecomesSuspect() {
		join(KEY);
		pass(INTERVAL.plus(TTL));
		assertThat(status(KEY).getState()).isEqualTo(MemberState.MEMBER_STATE_SUSPECT);
	}

	@Test
	void changesOfTheWallClockMakeNoMemberSuspect() {
		long lease = join(KEY);
		for (int i = 0; i < 20; i++) {
			this.wall += Duration.ofHours((i % 2 == 0) ? 7 : -5).toMillis();
			heartbeat(KEY, lease, "");
			pass(HEARTBEAT);
		}
		assertThat(this.reports).isNotEmpty()
			.allSatisfy((report) -> assertThat(report.getMembers(0).getState()).isEqualTo(MemberState.MEMBER_STATE_UP));
	}

	@Test
	void heartbeatMessageContainsNoSenderTimestamp() {
		assertThat(Heartbeat.getDescriptor().getFields()).extracting(FieldDescriptor::getName)
			.containsExactly("key", "lease_id", "interval_millis", "usage");
	}

	@Test
	void pauseOfTheLeadersProcessMakesNoMemberSuspect() {
		long lease = join(KEY);
		heartbeat(KEY, lease, "");
		this.now += Duration.ofMinutes(10).toNanos();
		pass(HEARTBEAT);
		assertThat(this.reports).isEmpty();
	}

	@Test
	void memberStatusUpdateIsRetriedIfTheRaftProposalThrows() {
		List<MemberReport> proposed = new ArrayList<>();
		MemberTracker failing = new MemberTracker(() -> this.state, this.time, INTERVAL.toNanos(), () -> this.wall,
				(command, applied, failed) -> {
					proposed.add(command.getMemberReport());
					throw new IllegalStateException("the log is full");
				});
		failing.startLeading();
		long lease = join(KEY);
		failing.heartbeat(Heartbeat.newBuilder().setKey(KEY).setLeaseId(lease).setIntervalMillis(1_000).build());
		for (int i = 0; i < 40; i++) {
			this.now += TICK.toNanos();
			this.time.tick(this.now);
			failing.tick();
		}
		assertThat(proposed).hasSizeGreaterThan(5);
	}

	@Test
	void memberStatusesAreReplicatedInTurnsIfTheyDoNotFitInOneRaftCommand() {
		String usage = "x".repeat(16 * 1024);
		List<Long> leases = IntStream.range(0, 100).mapToObj((i) -> join(KEY + i)).toList();
		for (int interval = 1; interval <= 4; interval++) {
			for (int round = 0; round < 4; round++) {
				IntStream.range(0, 100).forEach((i) -> heartbeat(KEY + i, leases.get(i), usage));
				pass(INTERVAL.dividedBy(4));
			}
			assertThat(this.reports).hasSize(interval);
		}
		assertThat(this.reports).allSatisfy((report) -> assertThat(report.getSerializedSize()).isLessThan(600 * 1024));
		assertThat(
				this.reports.stream().flatMap((report) -> report.getMembersList().stream()).map(MemberStatus::getKey))
			.containsAll(IntStream.range(0, 100).mapToObj((i) -> KEY + i).toList());
	}

	@Test
	void oversizedUsageDataIsOmittedFromTheMemberStatus() {
		long lease = join(KEY);
		heartbeat(KEY, lease, "x".repeat(16 * 1024 + 1));
		pass(INTERVAL);
		assertThat(status(KEY).getUsage().isEmpty()).isTrue();
	}

	@Test
	void heartbeatForAKeyThatIsNotAMemberRecordIsIgnored() {
		assertThat(this.tracker.heartbeat(Heartbeat.newBuilder().setKey("notes/7").setLeaseId(1).build())).isZero();
	}

}
