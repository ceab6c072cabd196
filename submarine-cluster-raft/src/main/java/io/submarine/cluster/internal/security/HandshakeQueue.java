package io.submarine.cluster.internal.security;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;

import io.netty.channel.Channel;
import io.submarine.cluster.internal.support.concurrent.BoundedPool;
import io.submarine.cluster.internal.support.concurrent.DaemonThreads;
import org.jspecify.annotations.Nullable;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/**
 * Runs the cryptographic computations of handshakes on one thread. Each computation takes
 * milliseconds, so peers could saturate the event loops if the computations ran there.
 * This class is thread-safe.
 * <p>
 * An unauthenticated peer can request computations much faster than the thread completes
 * them. Three rules keep such a flood from delaying other peers. Remote addresses take
 * turns, as defined by {@link FairQueue}. Among the connections of one address, a
 * handshake that is already in progress comes before new handshakes. The computations of
 * a closed connection are discarded, so the connection limits also limit this queue.
 */
final class HandshakeQueue {

	/**
	 * The queue for connections that other peers have opened.
	 */
	static final HandshakeQueue INCOMING = new HandshakeQueue(thread("submarine-cluster-tls-in"));

	/**
	 * The queue for connections that this instance has opened. It has a separate thread,
	 * so that a flood on the cluster port cannot delay these connections.
	 */
	static final HandshakeQueue OUTGOING = new HandshakeQueue(thread("submarine-cluster-tls-out"));

	private final Executor thread;

	@GuardedBy("this")
	private final FairQueue<Runnable> pending = new FairQueue<>();

	HandshakeQueue(Executor thread) {
		this.thread = thread;
	}

	/**
	 * Creates the executor for {@link #drain}. A single waiting call of that method runs
	 * all pending computations, so further calls can be discarded.
	 */
	private static Executor thread(String name) {
		return new BoundedPool(new DaemonThreads(name), 1, Duration.ofSeconds(1), 1,
				new ThreadPoolExecutor.DiscardPolicy());
	}

	/**
	 * Returns the executor for the computations of one connection. The executor must be
	 * called on the connection's event loop.
	 */
	Executor executorFor(Channel channel) {
		AtomicBoolean inProgress = new AtomicBoolean();
		return (task) -> {
			// A channel has no remote address only if it is no longer connected.
			if (channel.remoteAddress() instanceof InetSocketAddress remote) {
				add(remote.getAddress(), task, inProgress.getAndSet(true));
				var _ = channel.closeFuture().addListener((closed) -> discard(remote.getAddress(), task));
				this.thread.execute(this::drain);
			}
		};
	}

	private void drain() {
		for (Runnable task = poll(); task != null; task = poll()) {
			task.run();
		}
	}

	private synchronized @Nullable Runnable poll() {
		return this.pending.poll();
	}

	private synchronized void add(InetAddress address, Runnable task, boolean inProgress) {
		if (inProgress) {
			this.pending.addFirst(address, task);
		}
		else {
			this.pending.addLast(address, task);
		}
	}

	private synchronized void discard(InetAddress address, Runnable task) {
		this.pending.remove(address, task);
	}

}
