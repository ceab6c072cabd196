package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.Connector;

/** The network between one process and the servers. */
final class SimulatedNetwork implements Connector {

	final Loop clientSide;

	final Loop serverSide;

	final RandomGenerator random;

	private final SimulatedCluster cluster;

	private final List<SimulatedConnection> connections = new ArrayList<>();

	/** The share of messages that break their connection, or of answers that are lost. */
	double losses;

	/** Until when nothing arrives. Messages wait, as TCP sends them again. */
	private long stalledUntil;

	SimulatedNetwork(SimulatedCluster cluster, Loop clientSide, Loop serverSide, RandomGenerator random) {
		this.cluster = cluster;
		this.clientSide = clientSide;
		this.serverSide = serverSide;
		this.random = random;
		this.stalledUntil = now();
	}

	long now() {
		return this.serverSide.clock().nanoTime();
	}

	/** The time from now until a message arrives. */
	long latency() {
		return Math.max(0, this.stalledUntil - now()) + this.random.nextLong(100_000, 5_000_000);
	}

	boolean loses() {
		return this.random.nextDouble() < this.losses;
	}

	void stall(Duration duration) {
		this.stalledUntil = now() + duration.toNanos();
	}

	void breakConnections() {
		List.copyOf(this.connections).forEach(SimulatedConnection::breakDown);
	}

	@Override
	public void lookUp(ServerAddress name, Consumer<List<ServerAddress>> found) {
		throw new UnsupportedOperationException("The servers are listed");
	}

	@Override
	public Connection connect(ServerAddress address) {
		SimulatedConnection connection = new SimulatedConnection(this,
				this.cluster.servers.stream()
					.filter((server) -> server.address.equals(address))
					.findAny()
					.orElseThrow());
		this.connections.add(connection);
		return connection;
	}

	void closed(SimulatedConnection connection) {
		this.connections.remove(connection);
	}

	@Override
	public void close() {
		List.copyOf(this.connections).forEach(SimulatedConnection::close);
	}

}
