package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import io.submarine.cluster.ReadFailedException;
import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.LongFormOnly;
import org.junit.jupiter.api.Test;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Starts servers with an empty or outdated data directory at the worst possible moment.
 */
@LongFormOnly
class WrongDiskTests extends ClusterUnderLoad {

	@Test
	void wipedServerDoesNotHelpElectAServerThatLacksAnAcknowledgedWrite() {
		this.cluster.kill(2);
		awaitProgress();
		this.client.put("acknowledged", true);
		this.cluster.kill(0);
		this.cluster.wipe(1);
		this.cluster.launch(1, 2);
		this.cluster.awaitAnswer(2, "waiting", "without their previous data and therefore cannot vote: <1>");
		await().during(Duration.ofSeconds(3))
			.atMost(ClusterProcesses.LIMIT)
			.untilAsserted(() -> assertThatExceptionOfType(ReadFailedException.class)
				.isThrownBy(() -> this.client.get("acknowledged", Boolean.class)));
		this.cluster.launch(0);
		finishChange(0, 1, 2);
		assertThat(this.client.get("acknowledged", Boolean.class)).contains(true);
	}

	@Test
	void rollingRestartThatWipesEachDiskLosesNoAcknowledgedWrite() {
		for (int server = 2; server >= 0; server--) {
			loseDisk(server);
			this.cluster.awaitServerOrClient(server);
		}
		finishChange(0, 1, 2);
	}

	@Test
	void serverVotesUnderItsOriginalIdAgainWhenItsOriginalDiskIsRemounted() throws IOException {
		Path directory = this.cluster.dataDirectory(2);
		int id = identity(2).id();
		this.cluster.kill(2);
		Path late = Files.move(directory, directory.resolveSibling("late"));
		this.cluster.launch(2);
		finishChange(0, 1, 2);
		this.cluster.wipe(2);
		Files.move(late, directory);
		this.cluster.launch(2);
		this.cluster.awaitAnswer(0, "servers", "id=%s, voter=true".formatted(id));
		finishChange(0, 1, 2);
		// If the obsolete server ID were still a voter, killing this server would lose
		// the quorum.
		this.cluster.kill(0);
	}

	@Test
	void followerStartedFromAnOldCopyOfItsDataDirectoryIsLoggedAndCatchesUp() throws IOException {
		int follower = this.cluster.follower();
		Path directory = this.cluster.dataDirectory(follower);
		Path copy = directory.resolveSibling("copy");
		this.cluster.kill(follower);
		FileSystemUtils.copyRecursively(directory, copy);
		this.cluster.launch(follower);
		finishChange(0, 1, 2);
		// Wait for several status reports to verify that a normal restart is not mistaken
		// for an older copy.
		await().during(Duration.ofSeconds(3)).until(() -> !logs().contains("older copy"));
		this.cluster.wipe(follower);
		Files.move(copy, directory);
		this.cluster.launch(follower);
		await().atMost(ClusterProcesses.LIMIT)
			.until(() -> logs().contains(this.cluster.address(follower) + " was started with an older copy"));
		finishChange(0, 1, 2);
	}

}
