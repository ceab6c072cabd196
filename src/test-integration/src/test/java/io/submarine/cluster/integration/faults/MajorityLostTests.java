package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.submarine.cluster.integration.processes.LongFormOnly;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests recovering the cluster from the surviving server after two of three servers are
 * permanently lost.
 */
@LongFormOnly
class MajorityLostTests extends ClusterUnderLoad {

	private static final String RECOVERED = "The cluster continues";

	/**
	 * A recovery archives four files and directories, and then moves four replacements
	 * into place.
	 */
	private static final int RENAMES = 8;

	@Test
	void wipedServersDoNotBootstrapAndJoinTheSurvivorAfterManualRecovery() throws IOException {
		for (int survivor = 0; survivor < 3; survivor++) {
			int[] lost = others(survivor);
			assertThat(this.cluster.ask(survivor, recover(survivor)))
				.contains("refused: the cluster needs no recovery");
			killOthers(survivor);
			this.cluster.kill(survivor);
			this.cluster.wipe(lost);
			this.cluster.launch(lost);
			this.cluster.awaitAnswer(lost[0], "waiting", "waiting for a response from <%s>.".formatted(survivor));
			this.cluster.launch(survivor);
			this.cluster.awaitAnswer(survivor, "waiting", "call the 'recover' operation");
			this.leaders.check();
			this.cluster.awaitAnswer(survivor, recover(survivor), RECOVERED);
			finishChange(0, 1, 2);
		}
	}

	@Test
	void serversWithDataFromBeforeTheRecoveryCannotRejoin() throws IOException {
		killOthers(0);
		List<IdentityFile> old = List.of(identity(1), identity(2));
		this.leaders.check();
		this.cluster.awaitAnswer(0, recover(0), RECOVERED);
		awaitProgress();
		this.client.put("recovered", true);
		this.cluster.launch(1, 2);
		// This client has never seen the recovered cluster, and two of the three servers
		// that it contacts hold the old data.
		ClusterMetadataTemplate late = this.cluster.client("late");
		this.load.start(late, 1, 1);
		for (int server : others(0)) {
			this.cluster.awaitAnswer(server, "waiting", "recovered without the data of this server");
		}
		assertThat(late.get("recovered", Boolean.class)).contains(true);
		this.cluster.launch(0, 1, 2);
		this.cluster.awaitAnswer(0, "waiting",
				"<2> cannot join this cluster because it holds data from before the recovery");
		this.cluster.awaitVoters(0);
		assertThat(List.of(identity(1), identity(2))).isEqualTo(old);
	}

	@Test
	void recoveryCanCompleteAfterACrashAtAnyStepOfReplacingTheDataFiles() throws IOException {
		for (int rename = 0; rename <= RENAMES; rename++) {
			killOthers(0);
			this.cluster.wipe(1, 2);
			long dataSet = identity(0).dataSet();
			this.cluster.faults(0)
				.haltAt((rename == 0) ? "Prepared the replacement data files" : "Moved", Math.max(1, rename));
			this.cluster.launch(0);
			this.cluster.awaitAnswer(0, "recover " + this.cluster.address(1), "are [<1>, <2>]");
			this.leaders.check();
			this.cluster.process(0).send(recover(0));
			awaitCrash(0, "rename " + rename);
			this.cluster.launch(0, 1, 2);
			if (rename == 0) {
				this.cluster.awaitAnswer(0, recover(0), RECOVERED);
			}
			finishChange(0, 1, 2);
			assertThat(identity(0).replaces()).endsWith(dataSet);
		}
	}

	/**
	 * Kills the other servers one at a time, so that the survivor holds every
	 * acknowledged write.
	 */
	private void killOthers(int survivor) {
		this.cluster.awaitVoters(0, 1, 2);
		this.cluster.kill(others(survivor)[0]);
		awaitProgress();
		this.cluster.kill(others(survivor)[1]);
	}

	private String recover(int survivor) {
		return IntStream.of(others(survivor))
			.mapToObj(this.cluster::address)
			.collect(Collectors.joining(",", "recover ", ""));
	}

	private static int[] others(int survivor) {
		return IntStream.range(0, 3).filter((server) -> server != survivor).toArray();
	}

}
