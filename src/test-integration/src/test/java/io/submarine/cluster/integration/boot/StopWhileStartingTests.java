package io.submarine.cluster.integration.boot;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import io.submarine.cluster.integration.processes.Jvm;
import io.submarine.cluster.integration.processes.OwnedProcess;
import io.submarine.cluster.testing.FreePorts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class StopWhileStartingTests {

	private static final Duration LIMIT = Duration.ofMinutes(1);

	@Test
	void serverThatIsWaitingForAQuorumExitsOnSigterm(@TempDir Path folder) {
		var ports = FreePorts.next(2);
		String self = "127.0.0.1:" + ports.get(0);
		Path log = folder.resolve("log");
		OwnedProcess server = OwnedProcess.start(Jvm.command(ProcessedApplication.class,
				"--submarine.server.addr=%s,127.0.0.1:%s".formatted(self, ports.get(1)),
				"--submarine.cluster.self=" + self, "--submarine.cluster.await-quorum=10m",
				"--submarine.cluster.data-dir=" + folder.resolve("data")), folder, log);
		try {
			await().atMost(LIMIT).until(() -> Files.readString(log).contains("is server " + self));
			assertThat(server.terminate(LIMIT)).isTrue();
			assertThat(log).content().contains("was stopped while it was waiting for a Raft leader");
		}
		finally {
			server.kill();
		}
	}

}
