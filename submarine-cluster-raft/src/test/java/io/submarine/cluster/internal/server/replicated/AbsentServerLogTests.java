package io.submarine.cluster.internal.server.replicated;

import java.nio.file.Path;
import java.time.Duration;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests what the remaining servers log when a server shuts down or becomes unreachable.
 */
@Tag("server")
@ExtendWith(OutputCaptureExtension.class)
class AbsentServerLogTests {

	@TempDir
	private Path root;

	@Test
	void gracefulLeaderShutdownIsLoggedAtInfoLevel(CapturedOutput output) {
		try (TestCluster cluster = new TestCluster(this.root, 3, TestCluster.STEADY).start()) {
			cluster.put("key", "value");
			JRaftClusterServer leader = cluster.leader();
			leader.stop();
			assertThat(awaitAbsence(output, leader)).contains("INFO", "has shut down gracefully");
			assertThat(output).doesNotContain("Fail to add a replicator");
		}
	}

	@Test
	void partitionedFollowerIsLoggedAsAWarning(CapturedOutput output) {
		try (TestCluster cluster = new TestCluster(this.root, 3, TestCluster.STEADY).start()) {
			JRaftClusterServer follower = cluster.followers().get(0);
			cluster.links().isolate(follower.address());
			assertThat(awaitAbsence(output, follower)).contains("WARN", "is not responding");
		}
	}

	private static String awaitAbsence(CapturedOutput output, JRaftClusterServer server) {
		String start = "Server %s ".formatted(server.address());
		int before = output.getOut().lastIndexOf(start + "is responding to the Raft leader again") + 1;
		return Awaitility.await()
			.atMost(Duration.ofSeconds(60))
			.until(() -> output.getOut()
				.substring(before)
				.lines()
				.filter((line) -> line.contains(start) && line.contains("servers are reachable"))
				.findFirst(), (line) -> line.isPresent())
			.orElseThrow();
	}

}
