package io.submarine.cluster.integration.faults;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.internal.server.storage.IdentityFile;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Gives each test three servers and a client that writes and reads all the time. After
 * the test, no acknowledged write may be lost, no read stale, and no term may have two
 * leaders.
 */
abstract class ClusterUnderLoad {

	private static final int CALLS = 20;

	@RegisterExtension
	final ClusterProcesses cluster = ClusterProcesses.withSpares(3);

	final LeaderLog leaders = new LeaderLog(this.cluster);

	ClusterMetadataTemplate client;

	Workload load;

	@BeforeEach
	void begin() {
		startLoad();
		awaitProgress();
	}

	/** Starts a new workload with an empty operation history. */
	void startLoad() {
		this.client = this.cluster.client("client");
		this.load = new Workload().start(this.client, 2, 2);
	}

	void awaitProgress() {
		this.load.awaitProgress(CALLS);
	}

	/**
	 * Stops the workload and verifies its history. This runs after each test, and also
	 * before a test discards all data.
	 */
	@AfterEach
	void checkHistory() throws Exception {
		try {
			awaitProgress();
		}
		finally {
			this.load.end();
		}
		this.load.check(this.client);
		assertThat(this.leaders.check()).isNotEmpty();
	}

	/**
	 * Verifies the history recorded so far, and then deletes the data of the first three
	 * servers.
	 */
	void discardCluster() throws Exception {
		checkHistory();
		this.cluster.wipe(0, 1, 2);
		this.leaders.check();
	}

	/** Returns the combined logs of the first three servers. */
	String logs() throws IOException {
		return this.cluster.log(0) + this.cluster.log(1) + this.cluster.log(2);
	}

	IdentityFile identity(int server) {
		return IdentityFile.read(this.cluster.dataDirectory(server));
	}

	void loseDisk(int server) {
		this.cluster.wipe(server);
		this.cluster.restart(server);
	}

	void awaitCrash(int server, Object point) {
		assertThat(this.cluster.process(server).awaitEnd(ClusterProcesses.LIMIT)).as("%s", point).hasValue(1);
	}

	/** Requires a leader soon after the JVMs of these servers are up. */
	void awaitLeaderAfterStartOf(int... servers) throws IOException {
		for (int server : servers) {
			this.cluster.ask(server, "waiting");
		}
		long started = System.nanoTime();
		this.cluster.leader();
		DocumentedTime.RETURN_OF_QUORUM.assertKept("a leader after a restart", started, System.nanoTime());
	}

	void changeList(int... list) {
		roll(list);
		finishChange(list);
	}

	/** Starts the new servers, and then restarts the others one by one. */
	void roll(int... list) {
		List<Integer> old = running();
		this.cluster.list(list);
		int[] added = IntStream.of(list).filter((server) -> !old.contains(server)).toArray();
		IntStream.of(added).forEach(this.cluster::restart);
		if (old.size() == 1) {
			// Requests block while the only server restarts. Let the new servers finish
			// starting first, so that they do not slow down that restart.
			IntStream.of(added).forEach(this.cluster::awaitStarted);
		}
		for (int i = 0; i < old.size(); i++) {
			if (i > 0) {
				this.cluster.awaitServerOrClient(old.get(i - 1));
			}
			this.cluster.process(old.get(i)).kill();
			this.cluster.restart(old.get(i));
		}
	}

	void finishChange(int... list) {
		this.cluster.awaitVoters(list);
		awaitProgress();
		running().stream()
			.filter((server) -> IntStream.of(list).noneMatch(server::equals))
			.forEach((server) -> this.cluster.process(server).kill());
	}

	private List<Integer> running() {
		return IntStream.range(0, this.cluster.size())
			.filter((server) -> this.cluster.process(server).isAlive())
			.boxed()
			.toList();
	}

}
