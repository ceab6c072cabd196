package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;
import org.jspecify.annotations.Nullable;

/**
 * The machine of a server. It outlives crashes, and each startup creates a new
 * {@link SimulatedRuntime}.
 */
final class SimulatedServer {

	final ServerAddress address;

	final SimulatedScheduler scheduler;

	/** Receives the messages of all connections. */
	final Loop inbox;

	/** Carries the keep-alive requests that this server relays to the leader. */
	final SimulatedNetwork network;

	final List<SimulatedConnection> connections = new ArrayList<>();

	/**
	 * The term of the last election in which the server has voted. The runtime may learn
	 * about the winner only later.
	 */
	long votedTerm;

	private final SimulatedCluster cluster;

	private final Loop faults;

	private @Nullable SimulatedRuntime runtime;

	private Duration isolatedUntil = Duration.ZERO;

	private Duration laggingUntil = Duration.ZERO;

	SimulatedServer(int index, SimulatedCluster cluster, SimulatedScheduler time) {
		this.address = new ServerAddress("s" + index, 6060);
		this.cluster = cluster;
		this.scheduler = time.newProcess();
		this.inbox = this.scheduler.newLoop("inbox");
		this.faults = time.newLoop("faults");
		this.network = new SimulatedNetwork(cluster, this.inbox, time);
	}

	void start() {
		this.runtime = new SimulatedRuntime(this, this.cluster);
		followAfter(0);
	}

	void crash() {
		runtime().crash();
		this.runtime = null;
		this.network.close();
		List.copyOf(this.connections).forEach(SimulatedConnection::breakDown);
	}

	SimulatedRuntime runtime() {
		return Objects.requireNonNull(this.runtime);
	}

	boolean isUp() {
		return this.runtime != null;
	}

	/** Returns whether the server can exchange Raft messages with the other servers. */
	boolean isConnected() {
		return isUp() && this.scheduler.elapsed().compareTo(this.isolatedUntil) >= 0;
	}

	boolean isLagging() {
		return this.scheduler.elapsed().compareTo(this.laggingUntil) < 0;
	}

	void isolate(Duration duration) {
		this.isolatedUntil = this.scheduler.elapsed().plus(duration);
		this.network.stall(duration);
		this.faults.schedule(() -> followAfter(0), duration);
	}

	/** Prevents the server from applying log entries while it is a follower. */
	void lag(Duration duration) {
		this.laggingUntil = this.scheduler.elapsed().plus(duration);
		this.faults.schedule(() -> followAfter(0), duration);
	}

	/** Lets the server learn about the leader and the log after the given delay. */
	void followAfter(long nanos) {
		this.inbox.schedule(() -> {
			if (isConnected()) {
				runtime().follow();
			}
		}, nanos);
	}

}
