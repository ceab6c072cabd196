package io.submarine.cluster.internal.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.submarine.cluster.ClusterStatus;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies the status that a client reports while servers have no database lease. Each
 * server is the leader once, so that the client also reads from followers.
 */
class PausedClusterTests {

	private final SimulatedScheduler time = new SimulatedScheduler();

	private final ScriptedServers servers = new ScriptedServers(3);

	private final RoutedClusterClient client = new RoutedClusterClient(
			ClientSettings.of("flock", "m", this.servers.addresses()), this.servers, null, this.time);

	@AfterEach
	void stop() {
		this.client.close();
		this.servers.close();
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1, 2 })
	void pausedClusterIsNeverReportedAsAvailable(int leader) {
		IntStream.range(0, 3).forEach((index) -> this.servers.server(index).paused = true);
		start(leader);
		assertThat(statuses()).containsExactly(ClusterStatus.STARTING, ClusterStatus.READ_ONLY);
		assertThat(this.client.view().detail()).endsWith("is paused");
		IntStream.range(0, 3).forEach((index) -> this.servers.server(index).paused = false);
		assertThat(statuses()).containsExactly(ClusterStatus.READ_ONLY, ClusterStatus.AVAILABLE);
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1, 2 })
	void statusIsReadOnlyWhileTheLeaderIsPausedEvenIfFollowersReportAvailable(int leader) {
		startAndWrite(leader);
		this.servers.server(leader).paused = true;
		assertThat(statuses()).containsExactly(ClusterStatus.AVAILABLE, ClusterStatus.READ_ONLY);
		this.servers.elect((leader + 1) % 3);
		assertThat(statuses()).containsExactly(ClusterStatus.READ_ONLY, ClusterStatus.AVAILABLE);
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1, 2 })
	void pausedFollowersDoNotAffectTheStatus(int leader) {
		startAndWrite(leader);
		IntStream.range(0, 3).forEach((index) -> this.servers.server(index).paused = index != leader);
		assertThat(statuses()).containsExactly(ClusterStatus.AVAILABLE);
	}

	private void start(int leader) {
		this.servers.inline = true;
		this.servers.elect(leader);
		this.client.start();
	}

	private void startAndWrite(int leader) {
		start(leader);
		var write = Calls.put(this.client, "key", Calls.LIMIT);
		this.time.advance(Duration.ofSeconds(1));
		assertThat(write).isCompleted();
	}

	/** Returns the current status and all its changes during the next 30 seconds. */
	private List<ClusterStatus> statuses() {
		List<ClusterStatus> seen = new ArrayList<>(List.of(this.client.view().status()));
		this.time.advance(Duration.ofSeconds(30), () -> {
			ClusterStatus status = this.client.view().status();
			if (status != seen.get(seen.size() - 1)) {
				seen.add(status);
			}
			return false;
		});
		return seen;
	}

}
