package io.submarine.cluster.internal.instance;

import java.time.Duration;
import java.util.List;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.ClusterView;
import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

class StartupTimeoutTests {

	private static final Duration LIMIT = Duration.ofMinutes(2);

	private static final List<ServerAddress> SERVERS = List.of(new ServerAddress("a", 1), new ServerAddress("b", 1));

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final WaitLog log = new WaitLog("test", this::view, () -> SERVERS);

	private final StartupTimeout timeout = timeout(LIMIT);

	private ClusterStatus status = ClusterStatus.STARTING;

	private ServerAddress leader;

	private boolean interrupted;

	@Test
	void callWaitsUntilTheClusterIsAvailable() {
		after(Duration.ofSeconds(15), () -> this.status = ClusterStatus.AVAILABLE);
		assertThat(waited(false)).isEqualTo(Duration.ofSeconds(15));
	}

	@Test
	void allCallsShareOneDeadlineThatStartsWithTheFirstCall() {
		this.time.advance(Duration.ofMinutes(10));
		assertThat(waited(false)).isEqualTo(LIMIT);
		assertThat(waited(false)).isZero();
	}

	@Test
	void callWaitsAgainIfTheQuorumIsLostDuringStartup() {
		this.status = ClusterStatus.AVAILABLE;
		assertThat(waited(false)).isZero();
		this.time.advance(Duration.ofSeconds(30));
		this.status = ClusterStatus.READ_ONLY;
		assertThat(waited(true)).as("a local read").isZero();
		assertThat(waited(false)).isEqualTo(Duration.ofSeconds(90));
	}

	@Test
	void callDoesNotWaitForALeaderThatIsLowOnDiskSpace() {
		this.status = ClusterStatus.READ_ONLY;
		this.leader = SERVERS.get(1);
		assertThat(waited(false)).isZero();
	}

	@Test
	void endOfStartupReleasesWaitingCalls() {
		after(Duration.ofSeconds(3), this.timeout::end);
		assertThat(waited(false)).isEqualTo(Duration.ofSeconds(3));
		assertThat(this.timeout.remaining()).isZero();
	}

	@Test
	void interruptedCallStopsWaiting() {
		after(Duration.ofSeconds(3), () -> this.interrupted = true);
		assertThat(waited(false)).isEqualTo(Duration.ofSeconds(3));
	}

	@Test
	void asyncTimeoutIsExtendedByTheRemainingStartupTimeUpToTheMaximum() {
		assertThat(this.timeout.extend(Duration.ofSeconds(5))).isEqualTo(Duration.ofSeconds(125));
		this.time.advance(Duration.ofSeconds(100));
		assertThat(this.timeout.extend(Duration.ofSeconds(5))).isEqualTo(Duration.ofSeconds(25));
		assertThat(this.timeout.extend(Duration.ofHours(1))).isEqualTo(Duration.ofHours(1));
		assertThat(timeout(Duration.ZERO).extend(Duration.ofSeconds(5))).isEqualTo(Duration.ofSeconds(5));
	}

	@Test
	void logNamesTheMissingServersButNotThisInstance() {
		assertThat(this.log.state())
			.isEqualTo("Its status is STARTING. The following servers are unreachable: b:1. Details: no leader");
	}

	private StartupTimeout timeout(Duration limit) {
		ClusterClient client = mock(ClusterClient.class);
		given(client.view()).willAnswer((call) -> view());
		return new StartupTimeout(limit, client, this.log, this.time, () -> {
			this.time.advance(Duration.ofSeconds(1));
			return !this.interrupted;
		}, () -> {
		});
	}

	private void after(Duration delay, Runnable event) {
		this.time.newLoop("test").schedule(event, delay);
	}

	private Duration waited(boolean localRead) {
		Duration before = this.time.elapsed();
		this.timeout.await(localRead);
		return this.time.elapsed().minus(before);
	}

	private ClusterView view() {
		return new ClusterView("test", "a:1", RaftRole.FOLLOWER, this.status, this.leader, 0, 0, 0, SERVERS,
				Duration.ZERO, "no leader");
	}

}
