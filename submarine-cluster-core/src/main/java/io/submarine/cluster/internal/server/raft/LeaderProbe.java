package io.submarine.cluster.internal.server.raft;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;

/**
 * Notices soon that the process of the leader has died: its machine then refuses
 * connections to the leader's port. A leader that is paused, busy or cut off refuses
 * nothing, and is replaced only after the election timeout.
 */
public final class LeaderProbe {

	/** In an election timeout. By then two heartbeats are late. */
	private static final int PROBES = 4;

	private final JRaftNode node;

	private final Executor background;

	private final long silenceNanos;

	private final AtomicBoolean probing = new AtomicBoolean();

	public LeaderProbe(RaftNode node, Executor background, Duration electionTimeout) {
		this.node = node.peer();
		this.background = background;
		this.silenceNanos = electionTimeout.toNanos() / PROBES;
	}

	/**
	 * Probes another server that leads, if it is silent. Called periodically.
	 * @return the nanoseconds until it counts as silent; negative if it does
	 */
	public long check(ServerAddress leader) {
		long left = this.node.lastContactNanos() + this.silenceNanos - Clock.SYSTEM.nanoTime();
		if (left < 0 && !this.node.isLeaderDown() && this.probing.compareAndSet(false, true)) {
			this.background.execute(() -> probe(leader));
		}
		return left;
	}

	private void probe(ServerAddress leader) {
		try {
			if (refusesConnections(leader, (int) TimeUnit.NANOSECONDS.toMillis(this.silenceNanos))) {
				this.node.leaderDown();
			}
		}
		finally {
			this.probing.set(false);
		}
	}

	/** Whether no process listens at an address; false also if that is not certain. */
	static boolean refusesConnections(ServerAddress address, int timeoutMillis) {
		// Like all connections of the cluster, it ignores the proxy settings of the JVM.
		try (Socket socket = new Socket(Proxy.NO_PROXY)) {
			socket.connect(new InetSocketAddress(address.host(), address.port()), Math.max(1, timeoutMillis));
			return false;
		}
		catch (IOException ex) {
			return ex instanceof ConnectException;
		}
	}

}
