package io.submarine.cluster.internal.server.replicated;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests a server that is started with an old copy of its data directory. */
@Tag("server")
class OldDiskCopyTests {

	@Test
	void serverWithAnOldCopyDoesNotHelpToElectALeaderThatLacksAWrite(@TempDir Path root) throws IOException {
		try (TestCluster cluster = new TestCluster()) {
			cluster.bootstrap("abc");
			cluster.put("old", "value");
			cluster.stop("bc");
			Path copy = root.resolve("copy");
			FileSystemUtils.copyRecursively(cluster.directory('c'), copy);
			cluster.start("c", "abc");
			cluster.put("new", "value");
			TestCluster.eventually().until(() -> cluster.has('a', "new"));
			cluster.stop("c");
			FileSystemUtils.deleteRecursively(cluster.directory('c'));
			FileSystemUtils.copyRecursively(copy, cluster.directory('c'));

			// The only server that has the write responds, but cannot request votes.
			TestCluster.eventually().until(() -> cluster.server('a').view().leader() == null);
			cluster.links().cutCallsOf(cluster.address('a'));
			cluster.start("bc", "abc");
			TestCluster.eventually()
				.during(Duration.ofSeconds(5))
				.until(() -> cluster.servers().stream().allMatch((server) -> server.view().leader() == null));
			cluster.links().heal();
			assertThat(TestClient.of(cluster.leader()).read("new")).isEqualTo("value");
		}
	}

}
