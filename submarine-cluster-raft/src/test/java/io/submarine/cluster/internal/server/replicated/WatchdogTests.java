package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link Watchdog}, with the default stall timeout of five seconds. Unless a
 * test changes it, the server is the idle leader of three servers.
 */
class WatchdogTests {

	private static final ServerAddress SELF = new ServerAddress("a", 1);

	private static final int HOUR = 3600;

	private static final String DISK = "the disk has not completed a write to data for 5000 ms";

	private final SimulatedScheduler clock = new SimulatedScheduler();

	private final Server server = new Server();

	private final Worker timer = new Worker();

	private final Worker network = new Worker();

	private final Worker background = new Worker();

	private final Watchdog watchdog = new Watchdog(
			new TestSettings("test", SELF, List.of(SELF), Path.of("data")).electionTimeout(Duration.ofMillis(700))
				.stallTimeout(Duration.ofSeconds(5))
				.build(),
			this.server, this.clock, this.timer, List.of(this.network), this.background);

	private Duration checkInterval = Duration.ofNanos(Watchdog.PERIOD_NANOS);

	private Runnable beforeEachCheck = () -> {
	};

	@BeforeEach
	void runWithoutFaults() {
		assertThat(run(20)).isNull();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void serverStaysInServiceWhileAllDisksAreStalled(boolean leader) {
		this.server.leader = leader;
		this.server.last++;
		this.server.stalledFollowers = 2;
		this.background.hangs = true;
		this.beforeEachCheck = () -> this.server.leaderRequests++;
		assertThat(run(HOUR)).isNull();
		assertThat(this.watchdog.isDiskStalled()).isTrue();
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void singleServerRejectsWritesUntilItsStalledDiskResponds(CapturedOutput output) {
		this.server.followers = 0;
		this.server.last++;
		assertThat(run(4)).isNull();
		assertThat(this.server.rejection).isNull();
		assertThat(run(HOUR)).isNull();
		assertThat(this.server.rejection).contains("waiting for their disks", "submarine.cluster.stall-timeout");
		assertThat(output).containsOnlyOnce("The disk has not completed a write to data");
		this.server.durable++;
		this.server.commitAll();
		assertThat(run(1)).isNull();
		assertThat(this.server.rejection).isNull();
		assertThat(output).containsOnlyOnce("The disk is completing writes to data again");
	}

	@Test
	void leaderStaysInServiceWhileOnlyTheDisksOfItsFollowersAreStalled() {
		this.server.durable = ++this.server.last;
		assertThat(run(4)).isNull();
		this.server.stalledFollowers = 2;
		assertThat(run(HOUR)).isNull();
		assertThat(this.server.rejection).contains("waiting for their disks");
	}

	@Test
	void leaderWithAStalledDiskStaysInServiceIfTheHealthyFollowersAreNotAMajority() {
		this.server.last++;
		this.server.stalledFollowers = 1;
		assertThat(run(HOUR)).isNull();
	}

	@Test
	void leaderWithAStalledDiskIsRestartedIfItsFollowersKeepCommitting() {
		this.beforeEachCheck = () -> {
			this.server.commitAll();
			this.server.last++;
		};
		assertRestartAfter(5, DISK);
	}

	@Test
	void leaderIsRestartedIfOnlyItsOwnStalledDiskBlocksNewWrites() {
		this.server.last += 1024;
		this.server.commitAll();
		this.server.acceptsWrites = false;
		assertRestartAfter(5, DISK);
	}

	@Test
	void idleLeaderStaysInServiceIfTheFollowersDisksStallShortlyAfterItsOwnDisk() {
		this.server.last++;
		this.server.commitAll();
		assertThat(run(7)).isNull();
		assertThat(this.server.last).isGreaterThan(this.server.committed);
		this.server.stalledFollowers = 2;
		assertThat(run(HOUR)).isNull();
	}

	@Test
	void leaderStaysInServiceIfItsDiskResumesShortlyAfterTheOthers() {
		this.server.last++;
		this.server.stalledFollowers = 2;
		assertThat(run(15)).isNull();
		this.server.stalledFollowers = 0;
		this.beforeEachCheck = this.server::commitAll;
		assertThat(run(3)).isNull();
		this.server.durable = this.server.last;
		assertThat(run(1)).isNull();
	}

	@Test
	void idleLeaderProposesEmptyWritesOnlyWhileAFollowerReportsAStalledDisk() {
		this.beforeEachCheck = () -> {
			this.server.durable = this.server.last;
			this.server.commitAll();
		};
		long before = this.server.last;
		assertThat(run(60)).isNull();
		assertThat(this.server.last).isEqualTo(before);
		this.server.stalledFollowers = 1;
		assertThat(run(60)).isNull();
		assertThat(this.server.last).isGreaterThan(before + 100);
		assertThat(this.server.rejection).isNull();
	}

	@Test
	void followerWithAStalledDiskIsRestartedIfTheClusterKeepsCommitting() {
		this.server.leader = false;
		this.server.last++;
		this.beforeEachCheck = () -> this.server.announced++;
		assertRestartAfter(5, DISK);
	}

	@Test
	void followerThatWasLaggingWhenAllDisksStalledStaysInService() {
		this.server.leader = false;
		this.server.last += 2;
		this.server.announced++;
		assertThat(run(HOUR)).isNull();
	}

	@Test
	void serverThatCannotPersistItsVoteIsRestartedOnlyIfTheOtherServersHaveALeader() {
		this.server.leader = false;
		this.server.locked = true;
		this.server.writingVote = true;
		assertThat(run(HOUR)).isNull();
		this.beforeEachCheck = () -> this.server.leaderRequests++;
		assertRestartAfter(5, DISK);
	}

	@Test
	void deadlockedNodeIsRestarted() {
		this.server.locked = true;
		assertRestartAfter(5, "the Raft node has been blocked");
	}

	@Test
	void serverIsRestartedIfItsStateMachineIsBlocked() {
		commitWithoutApplying();
		this.beforeEachCheck = () -> this.server.cpuNanos += TimeUnit.MICROSECONDS.toNanos(10);
		assertRestartAfter(5, "the state machine has not applied any of the committed log entries for 5000 ms");
	}

	@Test
	void stateMachineThatOccasionallyGetsCpuTimeIsRestartedOnlyAfterFiveMinutes() {
		commitWithoutApplying();
		this.beforeEachCheck = () -> this.server.cpuNanos = this.clock.elapsed().toSeconds() / 3 * 4_000_000;
		assertRestartAfter(300, "log entries for 300000 ms");
	}

	@Test
	void serverIsRestartedIfItsTimerThreadIsBlocked() {
		this.timer.hangs = true;
		assertRestartAfter(5, "the server's timer thread has not responded");
	}

	@Test
	void serverIsRestartedIfANetworkThreadIsBlocked() {
		this.network.hangs = true;
		assertRestartAfter(5, "a network thread of the cluster port has not responded");
	}

	@Test
	void threadsThatAreSlowButUseCpuTimeCauseNoRestart() {
		this.beforeEachCheck = () -> this.server.cpuNanos += TimeUnit.MILLISECONDS.toNanos(2);
		this.network.hangs = true;
		assertThat(run(100)).isNull();
		this.timer.hangs = true;
		this.server.last++;
		assertThat(run(100)).isNull();
	}

	@Test
	void serverIsRestartedIfItsBackgroundThreadIsBlockedForFiveMinutes() {
		this.background.hangs = true;
		assertThat(run(290)).isNull();
		assertThat(run(20)).contains("the background thread that writes snapshots has not responded");
	}

	@Test
	void processPauseCausesNoRestart() {
		commitWithoutApplying();
		assertThat(run(4)).isNull();
		this.clock.advance(Duration.ofHours(1));
		this.server.commitAll();
		assertThat(run(60)).isNull();
	}

	@Test
	void starvedProcessIsGivenMuchMoreTimeButItsDeadlockIsStillDetected() {
		this.checkInterval = Duration.ofSeconds(1);
		this.server.locked = true;
		assertRestartAfter(100, "node has been blocked");
	}

	@Test
	void leaderThatCommitsNothingAlthoughAllDisksWorkIsRestarted() {
		this.server.durable = ++this.server.last;
		assertRestartAfter(7, "the server is the Raft leader but has not committed any of the pending writes");
	}

	@Test
	void leaderThatWaitsForDiskSpaceOrASnapshotTransferIsNotRestarted() {
		this.server.durable = ++this.server.last;
		this.server.canReplicate = false;
		assertThat(run(HOUR)).isNull();
		assertThat(this.server.rejection).isNull();
	}

	@Test
	void lostQuorumCausesNoRestart() {
		this.server.durable = ++this.server.last;
		assertThat(run(3)).isNull();
		this.server.leader = false;
		assertThat(run(HOUR)).isNull();
	}

	private void commitWithoutApplying() {
		this.server.durable = ++this.server.last;
		this.server.committed = this.server.last;
	}

	private void assertRestartAfter(int seconds, String reason) {
		assertThat(run(seconds - 1)).isNull();
		assertThat(run(4)).contains(reason, "submarine.cluster.stall-timeout");
	}

	/**
	 * Runs the watchdog for the given time, and returns the first reason for a restart.
	 */
	private @Nullable String run(int seconds) {
		for (long checks = Duration.ofSeconds(seconds).dividedBy(this.checkInterval); checks > 0; checks--) {
			this.clock.advance(this.checkInterval);
			this.beforeEachCheck.run();
			String reason = this.watchdog.check();
			if (reason != null) {
				return reason;
			}
		}
		return null;
	}

	private static final class Worker implements Executor {

		private boolean hangs;

		@Override
		public void execute(Runnable task) {
			if (!this.hangs) {
				task.run();
			}
		}

	}

	private static final class Server implements Watchdog.Host {

		private boolean leader = true;

		private int followers = 2;

		private int stalledFollowers;

		private long last = 10;

		private long durable = 10;

		private long committed = 10;

		private long applied = 10;

		private long announced = 10;

		private long leaderRequests;

		private boolean locked;

		private boolean writingVote;

		private boolean canReplicate = true;

		private boolean acceptsWrites = true;

		private long cpuNanos;

		private @Nullable String rejection;

		void commitAll() {
			this.committed = this.last;
			this.applied = this.last;
		}

		@Override
		public Watchdog.Progress progress() {
			Watchdog.Leader asLeader = new Watchdog.Leader(this.followers / 2 + 1,
					this.followers - this.stalledFollowers, this.stalledFollowers, 0, this.last > this.applied,
					this.canReplicate);
			return new Watchdog.Progress(this.last, this.durable, this.committed, this.applied,
					Math.max(this.committed, this.announced), this.leaderRequests, this.locked, this.writingVote,
					this.leader ? asLeader : null);
		}

		@Override
		public void proposeEmptyWrite() {
			this.last += this.acceptsWrites ? 1 : 0;
		}

		@Override
		public void rejectWrites(@Nullable String reason) {
			this.rejection = reason;
		}

		@Override
		public Thread stateMachineThread() {
			return Thread.currentThread();
		}

		@Override
		public long cpuNanos(Thread thread) {
			return this.cpuNanos;
		}

	}

}
