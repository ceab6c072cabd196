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
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.transport.MovedServers;

/**
 * Detects quickly that the leader's process has died, by checking whether the leader's
 * host refuses TCP connections to the leader's port. A leader that is paused, overloaded
 * or partitioned does not refuse connections, so it is only replaced after the regular
 * election timeout.
 */
public final class LeaderProbe {

	/**
	 * The leader is probed when no message has arrived for the election timeout divided
	 * by this number. By then, the leader's heartbeat is overdue.
	 */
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
	 * Probes the given leader in the background if no message has arrived from it
	 * recently. Called periodically while another server is the leader.
	 * @return the nanoseconds until the leader is considered unresponsive, or a negative
	 * value if it already is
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
			if (refusesConnections(MovedServers.locate(leader),
					(int) TimeUnit.NANOSECONDS.toMillis(this.silenceNanos))) {
				this.node.leaderDown();
			}
		}
		finally {
			this.probing.set(false);
		}
	}

	/**
	 * Returns whether the connection to the address is refused, which shows that no
	 * process is listening there. Returns {@code false} if the outcome is inconclusive,
	 * for example after a timeout.
	 */
	static boolean refusesConnections(ServerAddress address, int timeoutMillis) {
		// Like all cluster connections, the probe ignores the JVM's proxy settings.
		try (Socket socket = new Socket(Proxy.NO_PROXY)) {
			socket.connect(new InetSocketAddress(address.host(), address.port()), Math.max(1, timeoutMillis));
			return false;
		}
		catch (IOException ex) {
			return ex instanceof ConnectException;
		}
	}

}
