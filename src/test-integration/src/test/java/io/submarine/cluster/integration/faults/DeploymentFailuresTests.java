package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.stream.IntStream;

import io.submarine.cluster.integration.processes.InstanceMain;
import org.junit.jupiter.api.Test;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** Instances under a DNS name die, hang and lose their disks. */
@LongFormOnly
class DeploymentFailuresTests extends DeploymentUnderLoad {

	@Test
	void killedLeaderReturnsWithItsDiskOrWithoutOrIsReplaced() throws IOException {
		begin(3, EPHEMERAL);
		for (boolean losesDisk : new boolean[] { false, true }) {
			int leader = this.deployment.leader();
			this.deployment.kill(leader);
			if (losesDisk) {
				FileSystemUtils.deleteRecursively(this.deployment.dataDirectory(leader));
			}
			add(leader);
			this.deployment.awaitVoters(3);
			awaitProgress();
		}
		this.deployment.kill(this.deployment.leader());
		add(4);
		assertThat(this.deployment.awaitVoters(3)).contains(4);
		assertThat(this.deployment.logged(InstanceMain.DISTURBED + "lock")).isEmpty();
	}

	@Test
	void leaderThatHangsIsReplacedAndReturnsAsAStandby() {
		begin(4, EPHEMERAL);
		int leader = this.deployment.leader();
		this.deployment.process(leader).pause();
		long paused = System.nanoTime();
		awaitProgress();
		FaultForm.assertWithin(Duration.ofSeconds(15), "writes after a silent death", paused, System.nanoTime());
		assertThat(this.deployment.awaitVoters(3)).doesNotContain(leader);
		this.deployment.process(leader).resume();
		this.deployment.awaitLogged(leader, "is a standby");
		remove(this.deployment.awaitVoters(3));
		assertThat(this.deployment.awaitVoters(1)).containsExactly(leader);
	}

	@Test
	void allReturnWithExchangedAddresses() throws IOException {
		begin(3);
		this.deployment.delete(1, 2, 3);
		for (int instance = 3; instance >= 1; instance--) {
			Files.move(this.deployment.dataDirectory(instance), this.deployment.dataDirectory(instance + 1));
		}
		add(2, 3, 4);
		this.deployment.awaitVoters(3);
	}

	@Test
	void withLastingDisksAllStopAndStartWithTheirData() {
		begin(3);
		this.deployment.terminate(1, 2, 3);
		this.deployment.awaitEnd(1, 2, 3);
		add(1, 2, 3);
		this.deployment.awaitVoters(3);
	}

	@Test
	void withLastingDisksTheLastVoterWaitsForTheOthers() {
		begin(3);
		this.deployment.delete(1, 2);
		this.deployment.awaitWaiting(3, "too many voters are missing");
		add(1);
	}

	@Test
	void oneOfTwoVotersContinuesWithAllWritesOnceTheOtherHasLeftTheName() {
		begin(2, EPHEMERAL);
		int leader = this.deployment.leader();
		this.deployment.kill(leader);
		this.deployment.awaitWaiting(3 - leader, "An unresponsive instance may hold the latest data");
		this.deployment.delete(leader);
		this.deployment.awaitVoters(1);
		add(3);
		this.deployment.awaitVoters(2);
	}

	@Test
	void copyOfADirectoryIsNamedAndDisturbsNobody() throws IOException {
		begin(2, EPHEMERAL);
		FileSystemUtils.copyRecursively(this.deployment.dataDirectory(2), this.deployment.dataDirectory(3));
		this.deployment.start(3);
		this.deployment.awaitWaiting(3, "have the same server ID");
		awaitProgress();
		assertThat(this.deployment.awaitVoters(2)).containsExactlyInAnyOrder(1, 2);
		assertUndisturbed();
	}

	@Test
	void tokensGrowAfterAllInstancesAndDisksWereLost() throws Exception {
		begin(2, EPHEMERAL);
		this.client.put("ended", 1);
		checkHistory();
		this.deployment.delete(1, 2);
		add(3, 4);
		assertThat(IntStream.of(3, 4).mapToLong(this::token).min().orElseThrow())
			.isGreaterThan(IntStream.of(1, 2).mapToLong(this::token).max().orElseThrow());
		assertThat(this.client.withTimeout(Duration.ofSeconds(60)).get("ended", Integer.class)).isEmpty();
	}

	private long token(int instance) {
		try {
			String log = this.deployment.log(instance);
			return Long.parseLong(log.substring(log.indexOf(InstanceMain.READY) + InstanceMain.READY.length())
				.lines()
				.findFirst()
				.orElseThrow());
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
