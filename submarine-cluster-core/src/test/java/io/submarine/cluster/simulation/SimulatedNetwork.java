package io.submarine.cluster.simulation;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.SimulatedScheduler;

/** The network between one process and the servers. */
final class SimulatedNetwork implements Connector {

	final Loop clientSide;

	final RandomGenerator random;

	final Direction requests = new Direction();

	final Direction responses = new Direction();

	/** The share of responses that are lost or that break their connection. */
	double losses;

	/** Is notified of each request before it is sent, so that a fault can affect it. */
	Consumer<CallRequest> beforeRequest = (request) -> {
	};

	private final SimulatedCluster cluster;

	private final SimulatedScheduler time;

	private final Loop faults;

	private final List<SimulatedConnection> connections = new ArrayList<>();

	private final List<Pipe> retransmitting = new ArrayList<>();

	SimulatedNetwork(SimulatedCluster cluster, Loop clientSide, SimulatedScheduler time) {
		this.cluster = cluster;
		this.clientSide = clientSide;
		this.time = time;
		this.faults = time.newLoop("network");
		this.random = time.newRandom();
	}

	private long now() {
		return this.time.elapsed().toNanos();
	}

	boolean loses() {
		return this.random.nextDouble() < this.losses;
	}

	/** Holds back all messages for the given time. A time of zero ends a stall. */
	void stall(Duration duration) {
		this.requests.stall(duration);
		this.responses.stall(duration);
	}

	/**
	 * May deliver the requests of closed connections right after a newer write, which is
	 * the most harmful moment.
	 */
	void writeArrived() {
		if (!this.retransmitting.isEmpty() && this.random.nextBoolean()) {
			for (Pipe pipe : this.retransmitting) {
				pipe.heldUntil = 0;
				pipe.receiver.execute(pipe::deliver);
			}
			this.retransmitting.clear();
		}
	}

	void breakConnections() {
		List.copyOf(this.connections).forEach(SimulatedConnection::breakDown);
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

	/** The faults of all messages to the servers, or of all messages from the servers. */
	final class Direction {

		private final Set<Pipe> stalled = new LinkedHashSet<>();

		private long stalledUntil;

		private long delayedUntil;

		private long delay;

		/** Holds back messages, which arrive afterward because TCP retransmits them. */
		void stall(Duration duration) {
			this.stalledUntil = now() + duration.toNanos();
			SimulatedNetwork.this.faults.schedule(() -> {
				this.stalled.forEach((pipe) -> pipe.receiver.schedule(pipe::deliver, latency()));
				this.stalled.clear();
			}, duration);
		}

		/** Delays each message that is sent within the given duration. */
		void delay(Duration each, Duration duration) {
			this.delay = each.toNanos();
			this.delayedUntil = now() + duration.toNanos();
		}

		private long latency() {
			return SimulatedNetwork.this.random.nextLong(100_000, 5_000_000);
		}

		Pipe to(Loop receiver) {
			return new Pipe(this, receiver);
		}

	}

	/** One direction of a connection, which delivers its messages in order. */
	final class Pipe {

		private final Direction direction;

		private final Loop receiver;

		private final Queue<Runnable> messages = new ArrayDeque<>();

		private long lastArrival;

		private int arrived;

		private long heldUntil;

		private Pipe(Direction direction, Loop receiver) {
			this.direction = direction;
			this.receiver = receiver;
		}

		void send(Runnable message) {
			long now = now();
			long delay = (now < this.direction.delayedUntil) ? this.direction.delay : 0;
			this.lastArrival = Math.max(this.lastArrival, now + delay + this.direction.latency());
			this.messages.add(message);
			this.receiver.schedule(() -> {
				this.arrived++;
				deliver();
			}, this.lastArrival - now);
		}

		/**
		 * Holds back the remaining messages until some time after the network has
		 * recovered, as the exponential back-off of TCP does.
		 */
		void retransmitLate() {
			SimulatedNetwork.this.retransmitting.add(this);
			this.heldUntil = Math.max(now(), this.direction.stalledUntil)
					+ SimulatedNetwork.this.random.nextLong(Duration.ofSeconds(6).toNanos());
			SimulatedNetwork.this.faults.schedule(() -> this.receiver.execute(this::deliver), this.heldUntil - now());
		}

		private void deliver() {
			if (now() < this.heldUntil) {
				return;
			}
			if (now() < this.direction.stalledUntil) {
				this.direction.stalled.add(this);
				return;
			}
			while (this.arrived > 0) {
				this.arrived--;
				this.messages.remove().run();
			}
		}

	}

}
