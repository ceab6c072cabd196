package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.CrashPoint;
import io.submarine.cluster.integration.processes.LongFormOnly;
import io.submarine.cluster.integration.processes.ServerFaults;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Delays or interrupts the bootstrap at each of its steps while a client is already
 * sending requests.
 */
@LongFormOnly
class FirstStartTests extends ClusterUnderLoad {

	private static final int FIRST_SERVER = 0;

	@Test
	void bootstrapWaitsUntilAllServersRespondWithTheSameServerList() throws Exception {
		discardCluster();
		startLoad();
		this.cluster.launch(0, 1);
		this.cluster.awaitAnswer(0, "waiting", "waiting for a response from <2>.");
		this.cluster.list(1, 2);
		this.cluster.launch(2);
		this.cluster.awaitAnswer(0, "waiting", "the server lists differ: <2> lists <1>, <2>");
		assertThat(this.load.history().acknowledged()).isZero();
		this.cluster.list(0, 1, 2);
		this.cluster.launch(2);
		finishChange(0, 1, 2);
	}

	@Test
	void bootstrapCompletesAfterAServerCrashesAtAnyStep() throws Exception {
		crashAtEachStep(false);
	}

	@Test
	void bootstrapCompletesOrReportsARemedyAfterAServerLosesItsDiskAtAnyStep() throws Exception {
		crashAtEachStep(true);
	}

	private void crashAtEachStep(boolean wipe) throws Exception {
		for (int server : List.of(FIRST_SERVER, 1)) {
			for (Step step : Step.values()) {
				discardCluster();
				this.cluster.closeClients();
				startLoad();
				step.arm(this.cluster.faults(server), server == FIRST_SERVER);
				this.cluster.launch(0, 1, 2);
				awaitCrash(server, step);
				// Pause the third server, so that it responds to the restarted server
				// late and with stale information.
				this.cluster.process(2).pause();
				if (wipe) {
					this.cluster.wipe(server);
				}
				this.cluster.launch(server);
				this.cluster.ask(server, "waiting");
				this.cluster.process(2).resume();
				if (wipe && server == FIRST_SERVER) {
					followAdvice();
				}
				finishChange(0, 1, 2);
				assertThat(Stream.of(0, 1, 2).map((each) -> identity(each).dataSet()).distinct()).hasSize(1);
			}
		}
	}

	private void followAdvice() throws IOException {
		await().atMost(ClusterProcesses.LIMIT)
			.until(() -> this.cluster.status(FIRST_SERVER).equals("AVAILABLE") || needsEmptyDisks());
		if (needsEmptyDisks()) {
			assertThat(this.load.history().acknowledged()).isZero();
			this.cluster.wipe(1, 2);
			this.leaders.check();
			this.cluster.launch(1, 2);
		}
	}

	private boolean needsEmptyDisks() throws IOException {
		return (this.cluster.ask(1, "waiting") + this.cluster.ask(2, "waiting")).contains("If this is the first start");
	}

	private enum Step {

		ID_WRITTEN, DATA_SET_NOTED, FIRST_ENTRY, VOTE, BEFORE_FIRST_COMMAND;

		void arm(ServerFaults faults, boolean firstServer) throws IOException {
			switch (this) {
				case ID_WRITTEN -> faults.haltAt("Created the server identity", 1);
				case DATA_SET_NOTED -> faults.haltAt("Changed the server identity", 1);
				case FIRST_ENTRY ->
					faults.haltAt(firstServer ? new CrashPoint(1, false, true) : CrashPoint.CATCHING_UP);
				case VOTE -> faults.haltAt(new CrashPoint(3, true, true));
				case BEFORE_FIRST_COMMAND -> faults.haltAt(new CrashPoint(3, false, true));
			}
		}

	}

}
