package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.State;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("server")
class StopOfAllServersTests {

	@Test
	void stoppingLeaderAbandonsTheLeadershipTransferOnceAllFollowersHaveStopped(@TempDir Path root) {
		try (TestCluster cluster = new TestCluster(root, 3,
				(settings) -> settings.electionTimeout(Duration.ofMinutes(1)))) {
			JRaftClusterServer leader = cluster.start().leader();
			Node node = leader.node();
			List<JRaftClusterServer> followers = cluster.followers();
			// The followers never get the request to take over.
			cluster.links().isolate(leader.address());
			CompletableFuture<Void> stopped = CompletableFuture.runAsync(leader::stop, Thread.ofPlatform()::start);
			Awaitility.await().until(() -> node.getNodeState() == State.STATE_TRANSFERRING);
			followers.forEach(JRaftClusterServer::stop);
			assertThat(stopped).succeedsWithin(Duration.ofSeconds(30));
		}
	}

}
