package io.submarine.cluster.integration.endtoend;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;

import io.submarine.cluster.integration.processes.SampleServers;
import io.submarine.cluster.integration.processes.TestFolder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests servers with the documented minimum heap size. */
class SmallHeapTests {

	private static final Duration LIMIT = Duration.ofSeconds(60);

	private final SampleServers servers = new SampleServers(List.of("-Xmx128m"),
			"submarine.cluster.election-timeout=3s");

	@AfterEach
	void stop() throws IOException {
		this.servers.stop(true);
	}

	@Test
	void followerCatchesUpWithMoreLogThanFitsInTheHeapOfTheLeader() throws IOException {
		this.servers.start(TestFolder.create("SmallHeapTests"));
		int leader = this.servers.leader();
		int away = (leader + 1) % 3;
		this.servers.process(away).kill();
		String value = "\"%s\"".formatted("x".repeat(60_000));
		// Write too little to trigger a second snapshot, so that the Raft log is not
		// compacted.
		for (int write = 0; write < 2_000; write++) {
			String path = "/api/metadata/large/" + write % 16;
			await("a write").pollDelay(Duration.ZERO)
				.atMost(LIMIT)
				.until(() -> this.servers.send(leader, "PUT", path, value).status() / 100 == 2);
		}
		String term = term(leader);
		this.servers.restart(away);
		assertThat(term(away)).isEqualTo(term);
		for (int server = 0; server < 3; server++) {
			assertThat(Files.readString(this.servers.log(server))).doesNotContain("OutOfMemoryError");
		}
	}

	private String term(int server) {
		return this.servers.send(server, "GET", "/api/cluster", "").read("$.term");
	}

}
