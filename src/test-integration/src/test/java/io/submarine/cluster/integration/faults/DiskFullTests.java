package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.OwnedProcess;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Simulates a full disk on one server by shrinking a tmpfs file system. */
class DiskFullTests {

	@RegisterExtension
	final ClusterProcesses cluster = new ClusterProcesses();

	private int server;

	private Path directory;

	@BeforeEach
	void moveAFollowerToASmallDisk() throws Exception {
		this.server = this.cluster.follower();
		this.directory = this.cluster.dataDirectory(this.server);
		OwnedProcess process = this.cluster.process(this.server);
		assertThat(process.terminate(ClusterProcesses.LIMIT)).isTrue();
		Path copy = this.directory.resolveSibling("copy");
		assertThat(run("cp", "-a", this.directory.toString(), copy.toString())).isTrue();
		assumeTrue(runAsRoot("mount", "-t", "tmpfs", "-o", "size=400m,mode=777", "tmpfs", this.directory.toString()),
				"no file system can be mounted here: this needs root, or sudo without a password");
		assertThat(run("cp", "-a", copy + "/.", this.directory.toString())).isTrue();
		this.cluster.restart(this.server);
		this.cluster.awaitStatus(this.server, "AVAILABLE");
	}

	@AfterEach
	void unmount() throws Exception {
		this.cluster.process(this.server).kill();
		runAsRoot("umount", "-l", this.directory.toString());
	}

	@Test
	void followerWithAFullDiskDoesNotBlockWritesAndRecoversWhenSpaceIsFreed() throws Exception {
		ClusterMetadataTemplate client = this.cluster.client("client");
		client.put("k", "before");
		// This size is below half of the default of submarine.cluster.min-free-disk.
		assertThat(resize(24)).isTrue();
		this.cluster.awaitStatus(this.server, "READ_ONLY");
		// Write more data than fits on the disk.
		for (int i = 0; i < 1_000; i++) {
			client.put("large/" + i % 20, new byte[60_000]);
		}
		assertThat(this.cluster.status(this.server)).isEqualTo("READ_ONLY");
		assertThat(Files.getFileStore(this.directory).getUsableSpace()).isPositive();
		assertThat(resize(400)).isTrue();
		this.cluster.awaitStatus(this.server, "AVAILABLE");
		this.cluster.awaitCaughtUp(this.server);
	}

	private boolean resize(int megabytes) throws IOException, InterruptedException {
		return runAsRoot("mount", "-o", "remount,size=" + megabytes + "m", this.directory.toString());
	}

	private static boolean runAsRoot(String... command) throws IOException, InterruptedException {
		if (run(command)) {
			return true;
		}
		List<String> sudo = new ArrayList<>(List.of("sudo", "-n"));
		sudo.addAll(List.of(command));
		return Files.isExecutable(Path.of("/usr/bin/sudo")) && run(sudo.toArray(String[]::new));
	}

	private static boolean run(String... command) throws IOException, InterruptedException {
		return new ProcessBuilder(command).redirectErrorStream(true)
			.redirectOutput(ProcessBuilder.Redirect.DISCARD)
			.start()
			.waitFor() == 0;
	}

}
