package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import com.alipay.sofa.jraft.entity.PeerId;
import org.junit.jupiter.api.Test;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.CommandBatch;
import io.submarine.cluster.internal.protocol.Configure;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.server.ServerStatus;
import io.submarine.cluster.internal.server.raft.RaftNode;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.server.storage.DiskMonitor;
import io.submarine.cluster.internal.server.voters.ServerReports;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.ClusterStateMachine;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/** Tests for {@link StatusTracker}. */
class StatusTrackerTests {

	private static final ServerAddress SELF = new ServerAddress("a", 1);

	private static final List<ServerAddress> PEERS = List.of(SELF, new ServerAddress("b", 1),
			new ServerAddress("c", 1));

	private static final ServerSettings SETTINGS = new TestSettings("test", SELF, PEERS, Path.of("data")).build();

	private final SimulatedScheduler clock = new SimulatedScheduler();

	private final RaftNode node = mock();

	private final DiskMonitor disk = mock();

	private final List<Refusal> readRejections = new ArrayList<>();

	private final Replica replica = new Replica(stateAt(FormatLevel.REQUIRED));

	private final StatusTracker tracker = new StatusTracker(SETTINGS, SELF, PEERS, 0, this.replica, this.node,
			new ServerReports(SELF, this.disk, 0, mock(), mock(), this.clock), this.clock, mock(), null,
			this.readRejections::add);

	@Test
	void followerReportsALostQuorumOnlyAfterTheConfiguredTime() {
		follow();
		this.tracker.leaderLost();
		assertThat(after(SETTINGS.quorumLossAfter()).status()).isEqualTo(ClusterStatus.AVAILABLE);
		assertThat(after(Duration.ofMillis(1)).status()).isEqualTo(ClusterStatus.READ_ONLY);
		after(Duration.ofMinutes(1));
		assertThat(this.readRejections).extracting(Refusal::getCode).containsExactly(Refusal.Code.NO_QUORUM);
		follow();
		assertThat(this.tracker.now().status()).isEqualTo(ClusterStatus.AVAILABLE);
	}

	@Test
	void busyServerWaitsLongerBeforeItReportsALostQuorum() {
		follow();
		given(this.node.timeoutExtension()).willReturn(Duration.ofSeconds(2));
		this.tracker.leaderLost();
		assertThat(after(SETTINGS.quorumLossAfter().plusSeconds(4)).status()).isEqualTo(ClusterStatus.AVAILABLE);
		assertThat(after(Duration.ofMillis(1)).status()).isEqualTo(ClusterStatus.READ_ONLY);
		given(this.node.timeoutExtension()).willReturn(Duration.ofSeconds(4));
		assertThat(after(Duration.ZERO).status()).isEqualTo(ClusterStatus.READ_ONLY);
	}

	@Test
	void busyServerDoesNotWaitLongerIfAMajorityIsKnownToBeDown() {
		follow();
		given(this.node.timeoutExtension()).willReturn(Duration.ofSeconds(2));
		given(this.node.isQuorumDown()).willReturn(true);
		this.tracker.leaderLost();
		assertThat(after(SETTINGS.quorumLossAfter().plusMillis(1)).status()).isEqualTo(ClusterStatus.READ_ONLY);
	}

	@Test
	void formerLeaderCountsTheTimeWithoutALeaderFromItsStepDown() {
		given(this.node.lastContactNanos()).willReturn(this.clock.nanoTime());
		this.tracker.becameLeader(1);
		after(Duration.ofHours(1));
		this.tracker.leaderLost();
		assertThat(after(SETTINGS.quorumLossAfter()).status()).isEqualTo(ClusterStatus.AVAILABLE);
		assertThat(after(Duration.ofMillis(1)).status()).isEqualTo(ClusterStatus.READ_ONLY);
	}

	@Test
	void serversAreReportedAsDownOnlyIfTheirConnectionsAreDown() {
		follow();
		this.tracker.leaderLost();
		assertThat(after(Duration.ofMinutes(1)).detail()).contains("no leader", "check the CPU load")
			.doesNotContain("down", "start the missing servers");
		given(this.node.isQuorumDown()).willReturn(true);
		assertThat(after(Duration.ZERO).detail()).contains("at least half of the servers are down",
				"start the missing servers");
	}

	@Test
	void leaderWithStalledDisksRejectsOnlyWrites() {
		this.tracker.becameLeader(1);
		this.tracker.writesStalled("the disks are stalled");
		ServerStatus status = after(Duration.ZERO);
		assertThat(status.status()).isEqualTo(ClusterStatus.READ_ONLY);
		assertThat(status.writeRefusal().getMessage()).contains("the disks are stalled");
		assertThat(status.linearizableReadRefusal()).isNull();
		assertThat(status.renewalRefusal()).isNull();
		this.tracker.writesStalled(null);
		assertThat(after(Duration.ZERO).status()).isEqualTo(ClusterStatus.AVAILABLE);
	}

	@Test
	void followerWithAFullDiskBecomesStaleAlthoughItReceivesHeartbeats() {
		follow();
		given(this.disk.isFull()).willReturn(true);
		given(this.disk.problem()).willReturn("no space is left");
		assertThat(after(Duration.ZERO).detail()).contains("no space is left");
		given(this.disk.isFull()).willReturn(false);
		assertThat(after(Duration.ofSeconds(30)).status()).isEqualTo(ClusterStatus.READ_ONLY);
		given(this.node.lastContactNanos()).willReturn(this.clock.nanoTime());
		assertThat(this.tracker.stalenessMillis()).isEqualTo(30_000);
		this.tracker.caughtUp();
		assertThat(this.tracker.stalenessMillis()).isZero();
	}

	@Test
	void serverIsAvailableOnlyAtTheRequiredFormatLevel() {
		this.replica.publish(stateAt(FormatLevel.REQUIRED - 1), 1);
		this.tracker.becameLeader(1);
		assertThat(this.tracker.now().status()).isEqualTo(ClusterStatus.STARTING);
		this.replica.publish(stateAt(FormatLevel.REQUIRED), 2);
		assertThat(after(Duration.ZERO).status()).isEqualTo(ClusterStatus.AVAILABLE);
	}

	private static ClusterState stateAt(int level) {
		Command.Builder configure = Command.newBuilder()
			.setConfigure(Configure.newBuilder().setHistory(1).setFormatLevel(level));
		return ClusterStateMachine
			.apply(ClusterState.empty("test", DefaultLimits.limits()),
					CommandBatch.newBuilder().addCommands(configure).build())
			.state();
	}

	private void follow() {
		given(this.node.lastContactNanos()).willReturn(this.clock.nanoTime());
		this.tracker.follows(new PeerId("b", 1), 1);
		this.tracker.caughtUp();
	}

	private ServerStatus after(Duration duration) {
		this.clock.advance(duration);
		this.tracker.update();
		return this.tracker.now();
	}

}
