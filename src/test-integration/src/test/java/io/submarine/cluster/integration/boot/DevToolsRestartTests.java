package io.submarine.cluster.integration.boot;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.integration.processes.Jvm;
import io.submarine.cluster.integration.processes.OwnedProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

class DevToolsRestartTests {

	private static final Duration LIMIT = Duration.ofMinutes(2);

	@Test
	void serverKeepsItsDataAcrossADevToolsRestart(@TempDir Path folder) throws IOException {
		List<String> command = new ArrayList<>(Jvm.command(RestartedMain.class));
		command.add(1, "-Duser.home=" + folder);
		int classPath = command.indexOf("-cp") + 1;
		command.set(classPath, command.get(classPath) + File.pathSeparator + Jvm.devTools());
		Path log = folder.resolve("log");
		var exit = OwnedProcess.start(command, folder, log).awaitEnd(LIMIT);
		assertThat(Files.readString(log)).contains(RestartedMain.DONE + "what it wrote");
		assertThat(exit).hasValue(0);
	}

}
