package io.submarine.cluster.internal.server;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.Refusal;
import io.submarine.cluster.internal.server.read.Replica;
import io.submarine.cluster.internal.state.ClusterState;
import io.submarine.cluster.internal.state.DefaultLimits;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link StatusTracker}. */
class StatusTrackerTests {

	private static final ServerAddress SELF = new ServerAddress("a", 1);

	private static final List<ServerAddress> PEERS = List.of(SELF, new ServerAddress("b", 1),
			new ServerAddress("c", 1));

	private static final ServerSettings SETTINGS = ServerSettings.builder("test", SELF, PEERS, Path.of("data")).build();

	private final SimulatedScheduler clock = new SimulatedScheduler();

	private final Server server = new Server();

	private final List<Refusal> readRejections = new ArrayList<>();

	private final StatusTracker tracker = new StatusTracker(SETTINGS, SELF, PEERS, 0,
			new Replica(ClusterState.empty("test", DefaultLimits.limits())), this.server, this.clock, List.of(),
			Runnable::run, new ClusterView("test", SELF.toString(), RaftRole.FOLLOWER, ClusterStatus.STOPPED, null, 0,
					0, 0, PEERS, Duration.ZERO, null),
			null, this.readRejections::add);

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
		this.server.timeoutExtension = Duration.ofSeconds(2);
		this.tracker.leaderLost();
		assertThat(after(SETTINGS.quorumLossAfter().plusSeconds(4)).status()).isEqualTo(ClusterStatus.AVAILABLE);
		assertThat(after(Duration.ofMillis(1)).status()).isEqualTo(ClusterStatus.READ_ONLY);
		this.server.timeoutExtension = Duration.ofSeconds(4);
		assertThat(after(Duration.ZERO).status()).isEqualTo(ClusterStatus.READ_ONLY);
	}

	@Test
	void busyServerDoesNotWaitLongerIfAMajorityIsKnownToBeDown() {
		follow();
		this.server.timeoutExtension = Duration.ofSeconds(2);
		this.server.quorumDown = true;
		this.tracker.leaderLost();
		assertThat(after(SETTINGS.quorumLossAfter().plusMillis(1)).status()).isEqualTo(ClusterStatus.READ_ONLY);
	}

	@Test
	void formerLeaderCountsTheTimeWithoutALeaderFromItsStepDown() {
		this.server.lastContactNanos = this.clock.nanoTime();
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
		this.server.quorumDown = true;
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
		this.server.diskProblem = "no space is left";
		assertThat(after(Duration.ZERO).detail()).contains("no space is left");
		this.server.diskProblem = null;
		assertThat(after(Duration.ofSeconds(30)).status()).isEqualTo(ClusterStatus.READ_ONLY);
		this.server.lastContactNanos = this.clock.nanoTime();
		assertThat(this.tracker.stalenessMillis()).isEqualTo(30_000);
		this.tracker.caughtUp();
		assertThat(this.tracker.stalenessMillis()).isZero();
	}

	private void follow() {
		this.server.lastContactNanos = this.clock.nanoTime();
		this.tracker.follows(new PeerId("b", 1), 1);
		this.tracker.caughtUp();
	}

	private ServerStatus after(Duration duration) {
		this.clock.advance(duration);
		this.tracker.update();
		return this.tracker.now();
	}

	private static final class Server implements StatusTracker.Host {

		private long lastContactNanos;

		private boolean quorumDown;

		private @Nullable String diskProblem;

		private Duration timeoutExtension = Duration.ZERO;

		@Override
		public Duration timeoutExtension() {
			return this.timeoutExtension;
		}

		@Override
		public long lastContactNanos() {
			return this.lastContactNanos;
		}

		@Override
		public boolean isShuttingDown() {
			return false;
		}

		@Override
		public boolean isCandidate() {
			return false;
		}

		@Override
		public boolean isQuorumDown() {
			return this.quorumDown;
		}

		@Override
		public boolean isDiskFull() {
			return this.diskProblem != null;
		}

		@Override
		public @Nullable String diskProblem() {
			return this.diskProblem;
		}

		@Override
		public @Nullable String diskSpaceRefusal() {
			return null;
		}

	}

}
