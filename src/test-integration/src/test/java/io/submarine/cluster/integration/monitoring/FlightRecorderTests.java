package io.submarine.cluster.integration.monitoring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import io.submarine.cluster.integration.processes.Jvm;
import io.submarine.cluster.integration.processes.OwnedProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * By default, JRaft installs a handler for the signal that the JVM uses to sample
 * threads. JRaft does so only once per process, so this test starts a separate process.
 */
class FlightRecorderTests {

	private static final Duration LIMIT = Duration.ofMinutes(3);

	@Test
	void jfrCollectsExecutionSamplesWhileAServerIsRunning(@TempDir Path folder) throws IOException {
		Path log = folder.resolve("log");
		var exit = OwnedProcess.start(Jvm.command(RecordedMain.class, folder.toString()), folder, log).awaitEnd(LIMIT);
		assertThat(Files.readString(log)).contains(RecordedMain.SAMPLED);
		assertThat(exit).hasValue(0);
	}

}
