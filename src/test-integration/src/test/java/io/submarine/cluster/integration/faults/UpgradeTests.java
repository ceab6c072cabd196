package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.Jvm;
import io.submarine.cluster.integration.processes.LongFormOnly;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

import org.springframework.util.StringUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Upgrades a cluster that was bootstrapped by the last release, and rolls one server back
 * along the way. The {@code upgrade.from} property specifies the sample application's jar
 * from that release.
 */
@LongFormOnly
@EnabledIfSystemProperty(named = UpgradeTests.RELEASED_JAR, matches = ".+",
		disabledReason = "needs -Dupgrade.from=<the sample's jar of a release>")
class UpgradeTests extends ClusterUnderLoad {

	static final String RELEASED_JAR = "upgrade.from";

	@Test
	void serversKeepTheirDataDuringARollingUpgradeAndARollback() throws Exception {
		Path jar = Path.of(System.getProperty(RELEASED_JAR)).toAbsolutePath();
		assertThat(jar).as(RELEASED_JAR).isRegularFile();
		List<String> older = Stream.concat(Jvm.java().stream(), Stream.of("-jar", jar.toString(), "--server.port=0"))
			.toList();
		bootstrapWith(older);
		int changes = changesOfVoters();
		for (int server = 0; server < 2; server++) {
			this.cluster.launch(server);
			finishChange(0, 1, 2);
		}

		// The old version must read the log and a snapshot that the new version wrote.
		// Killing a server makes the downgraded server necessary for a quorum.
		this.cluster.kill(2);
		this.cluster.takeSnapshot(1);
		this.cluster.launch(1, older);
		this.cluster.awaitStatus(1, "AVAILABLE");
		awaitProgress();

		this.cluster.launch(2);
		finishChange(0, 1, 2);
		assertThat(changesOfVoters()).as("each server has kept its files").isEqualTo(changes);
	}

	private void bootstrapWith(List<String> build) throws Exception {
		discardCluster();
		for (int server = 0; server < 3; server++) {
			this.cluster.launch(server, build);
			// Start the servers one at a time, because the released jar has no class data
			// sharing archive and starts slowly.
			await().atMost(ClusterProcesses.LIMIT).until(this.cluster.dataDirectory(server).toFile()::exists);
		}
		startLoad();
		finishChange(0, 1, 2);
	}

	private int changesOfVoters() throws IOException {
		return StringUtils.countOccurrencesOf(logs(), "The voters of");
	}

}
