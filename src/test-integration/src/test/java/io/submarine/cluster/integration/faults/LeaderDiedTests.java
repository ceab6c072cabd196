package io.submarine.cluster.integration.faults;

import java.time.Duration;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The operating system of a dead leader rejects connections, so an election need not wait
 * for the election timeout.
 */
class LeaderDiedTests {

	private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(6);

	@RegisterExtension
	final ClusterProcesses cluster = ClusterProcesses.withElectionTimeout(ELECTION_TIMEOUT);

	@Test
	void newLeaderAcceptsWritesBeforeTheElectionTimeoutElapses() {
		ClusterMetadataTemplate client = this.cluster.client("client");
		client.put("key", "before");
		long begin = System.nanoTime();
		this.cluster.process(this.cluster.leader()).kill();
		client.put("key", "after");
		assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(ELECTION_TIMEOUT.minusMillis(600));
	}

}
