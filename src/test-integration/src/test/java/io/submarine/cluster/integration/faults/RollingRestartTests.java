package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.ListeningServerMain;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Gracefully restarts each server in turn, as during an upgrade. */
class RollingRestartTests {

	private static final int CALLS = 100;

	private static final int EVENTS = 30;

	@RegisterExtension
	final ClusterProcesses cluster = ClusterProcesses.listening();

	@Test
	void noCallFailsAndEachServerReceivesEachEventOnce() throws Exception {
		ClusterMetadataTemplate client = this.cluster.client("client");
		ListeningClient listener = new ListeningClient(this.cluster.routedClient("listening"));
		listener.start();
		for (int server = 0; server < 3; server++) {
			this.cluster.awaitLogged(server, ListeningServerMain.LISTENING);
		}
		PublishingClient publisher = new PublishingClient(listener.client());
		Workload load = new Workload().start(client, 3, 1).start(this.cluster.client("other"), 3, 1);
		for (int server = 0; server < 3; server++) {
			load.awaitProgress(CALLS);
			publisher.awaitProgress(EVENTS);
			assertThat(this.cluster.process(server).terminate(Duration.ofSeconds(30))).as("server %s stopped", server)
				.isTrue();
			load.awaitProgress(CALLS);
			this.cluster.restart(server);
			this.cluster.awaitCaughtUp(server);
		}
		load.endAndCheck(client);
		publisher.end();
		assertThat(load.failed()).isEmpty();
		assertThat(publisher.refused()).isEmpty();
		assertThat(publisher.unknown()).isEmpty();
		for (int server = 0; server < 3; server++) {
			assertReceived(server, publisher.published());
		}
		listener.stop();
		assertThatStoppingAllServersLogsNoWarning();
	}

	private void assertThatStoppingAllServersLogsNoWarning() throws IOException {
		int[] before = new int[3];
		for (int server = 0; server < 3; server++) {
			before[server] = this.cluster.log(server).length();
			this.cluster.process(server).beginToTerminate();
		}
		for (int server = 0; server < 3; server++) {
			assertThat(this.cluster.process(server).awaitEnd(ClusterProcesses.LIMIT)).isPresent();
			String log = this.cluster.log(server).substring(before[server]);
			assertThat(log).contains("is STOPPED");
			// Two listeners of this application misbehave on purpose.
			assertThat(log.lines()).filteredOn((line) -> !line.contains(": Listener '"))
				.noneMatch((line) -> line.contains(" WARN ") || line.contains(" ERROR "));
		}
	}

	/**
	 * A graceful shutdown saves the listener's position, so no event is received twice.
	 */
	private void assertReceived(int server, List<ReceivedEvent> published) throws IOException {
		this.cluster.awaitLogged(server, published.get(published.size() - 1).toLine());
		List<List<ReceivedEvent>> lives = ReceivedEvent.lives(this.cluster.log(server));
		assertThat(lives).hasSize(2);
		assertThat(lives.stream().flatMap(List::stream)).containsExactlyElementsOf(published);
	}

}
