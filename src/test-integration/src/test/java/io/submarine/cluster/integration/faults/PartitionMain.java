package io.submarine.cluster.integration.faults;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;

import io.submarine.cluster.integration.processes.ClusterProcesses;
import io.submarine.cluster.integration.processes.NetworkNamespaces;
import io.submarine.cluster.integration.processes.TestFolder;
import io.submarine.cluster.metadata.ClusterMetadataTemplate;

/**
 * Runs the scenarios of {@link PartitionTests} in a network from which the servers can be
 * reached. Argument: the name of the network. Each line on standard input names a
 * {@link Scenario}; an empty line ends the process.
 */
final class PartitionMain {

	/** Printed after a scenario that passed, followed by its name. */
	static final String PASSED = "passed: ";

	private static final int CALLS = 200;

	private final NetworkNamespaces network;

	private final ClusterProcesses cluster;

	private PartitionMain(NetworkNamespaces network) {
		this.network = network;
		this.cluster = new ClusterProcesses(network);
	}

	public static void main(String[] arguments) throws Exception {
		PartitionMain main = new PartitionMain(new NetworkNamespaces(arguments[0]));
		boolean passed = false;
		try {
			main.cluster.start(TestFolder.create("PartitionTests"));
			BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
			for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
				main.run(Scenario.valueOf(line));
				System.out.println(PASSED + line);
			}
			passed = true;
		}
		catch (Throwable ex) {
			System.getLogger(PartitionMain.class.getName()).log(Level.ERROR, "A scenario failed", ex);
		}
		finally {
			main.cluster.stop(!passed);
		}
		System.exit(passed ? 0 : 1);
	}

	private void run(Scenario scenario) throws Exception {
		switch (scenario) {
			case LOCK_HOLDER_IS_CUT_OFF -> new LockPartitions(this.network, this.cluster).cutOffAHolder();
			case LOCK_HISTORY -> new LockPartitions(this.network, this.cluster).checkHistory();
			default -> cutUnderLoad(scenario);
		}
	}

	private void cutUnderLoad(Scenario scenario) throws InterruptedException {
		ClusterMetadataTemplate client = this.cluster.client("client");
		Workload load = new Workload().start(client, 3, 2);
		load.awaitProgress(CALLS);
		int cut = (scenario == Scenario.FOLLOWER_RECEIVES_NOTHING) ? this.cluster.follower() : this.cluster.leader();
		IntStream.range(0, 3).filter((other) -> other != cut).forEach((other) -> {
			if (scenario != Scenario.FOLLOWER_RECEIVES_NOTHING) {
				this.network.cut(cut, other);
			}
			if (scenario != Scenario.LEADER_CANNOT_SEND) {
				this.network.cut(other, cut);
			}
		});
		this.cluster.leaderBut(cut);
		if (scenario != Scenario.LEADER_CANNOT_SEND) {
			this.cluster.awaitStatus(cut, "READ_ONLY");
		}
		load.awaitProgress(CALLS);
		this.network.heal();
		this.cluster.awaitCaughtUp(cut);
		load.awaitProgress(CALLS);
		load.endAndCheck(client);
	}

	/** Specifies which network traffic between the servers' hosts is dropped. */
	enum Scenario {

		/** Drops all traffic between the leader and its followers. */
		LEADER_IS_CUT_OFF,

		/** Drops the traffic from the leader to its followers. */
		LEADER_CANNOT_SEND,

		/** Drops the traffic from the other servers to one follower. */
		FOLLOWER_RECEIVES_NOTHING,

		/** Isolates a host that runs a follower and a lock holder. */
		LOCK_HOLDER_IS_CUT_OFF,

		/** Isolates one host at a time, alternating with process kills and pauses. */
		LOCK_HISTORY

	}

}
