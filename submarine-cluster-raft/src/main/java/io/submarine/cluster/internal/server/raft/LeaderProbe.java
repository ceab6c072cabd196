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
import java.util.function.Supplier;

import com.alipay.sofa.jraft.entity.PeerId;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.transport.raft.PeerIds;
import org.jspecify.annotations.Nullable;

/**
 * Detects quickly that the leader's process has died, by checking whether the leader's
 * host refuses TCP connections to the leader's port. A leader that is paused, overloaded
 * or partitioned does not refuse connections, so it is only replaced after the regular
 * election timeout.
 * <p>
 * The operating system closes the connections of a process that has died, so the probe
 * does nothing until the connection to the leader fails.
 */
public final class LeaderProbe {

	private final RaftNode node;

	/**
	 * Supplies the leader without blocking. The result can lag behind the Raft node.
	 */
	private final Supplier<@Nullable ServerAddress> followed;

	private final Loop timer;

	private final Executor background;

	private final long silenceNanos;

	private final AtomicBoolean probing = new AtomicBoolean();

	public LeaderProbe(RaftNode node, Supplier<@Nullable ServerAddress> followed, Loop timer, Executor background,
			Duration electionTimeout) {
		this.node = node;
		this.followed = followed;
		this.timer = timer;
		this.background = background;
		// A heartbeat is overdue when it is late by a quarter of its interval.
		this.silenceNanos = electionTimeout.toNanos() / RaftSettings.HEARTBEATS * 5 / 4;
	}

	/**
	 * Probes the server in the background if it is the leader. The probe is immediate
	 * only if an established connection was lost. Failed attempts also occur while the
	 * leader's heartbeats keep arriving, for example because of a stale DNS record, so
	 * they cause a probe only once a heartbeat is overdue. That later probe also covers a
	 * process whose port closes after its connections.
	 */
	public void connectionFailed(ServerAddress server, boolean wasUp) {
		if (!server.equals(this.followed.get())) {
			return;
		}
		if (wasUp) {
			startProbe(server);
		}
		long contact = this.node.lastContactNanos();
		this.timer.schedule(() -> {
			if (this.node.lastContactNanos() == contact) {
				startProbe(server);
			}
		}, Math.max(0, contact + this.silenceNanos - this.timer.clock().nanoTime()));
	}

	private void startProbe(ServerAddress server) {
		if (!this.node.peer().isLeaderDown() && this.probing.compareAndSet(false, true)) {
			this.background.execute(() -> probe(server));
		}
	}

	private void probe(ServerAddress server) {
		try {
			JRaftNode own = this.node.peer();
			PeerId leader = own.getLeaderId();
			// Check the leader again afterward, because a server that shuts down
			// gracefully closes its port just after its successor has been elected.
			if (leader != null && PeerIds.address(leader).equals(server)
					&& refusesConnections(server, (int) TimeUnit.NANOSECONDS.toMillis(this.silenceNanos))
					&& leader.equals(own.getLeaderId())) {
				own.leaderDown();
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
