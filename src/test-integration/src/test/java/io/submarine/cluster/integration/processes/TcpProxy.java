package io.submarine.cluster.integration.processes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

import io.submarine.cluster.testing.FreePorts;

/**
 * Forwards connections to a loopback port, so that a test can interrupt or count them
 * without root privileges. This class is thread-safe.
 */
public final class TcpProxy implements AutoCloseable {

	private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

	private final AtomicInteger connections = new AtomicInteger();

	private final ServerSocket listener;

	private final Predicate<Socket> partitioned;

	private volatile int target;

	private volatile State state = State.OPEN;

	TcpProxy(int target) throws IOException {
		this(target, (caller) -> false);
	}

	/**
	 * Creates a proxy that also stalls individual connections.
	 * @param partitioned whether the traffic of an accepted connection is currently held
	 * back. Call {@link #partitionChanged} when the result changes
	 */
	TcpProxy(int target, Predicate<Socket> partitioned) throws IOException {
		this.partitioned = partitioned;
		this.target = target;
		this.listener = new ServerSocket(FreePorts.next(), 50, InetAddress.getLoopbackAddress());
		background(() -> {
			while (!this.listener.isClosed()) {
				Socket caller = this.listener.accept();
				this.connections.incrementAndGet();
				background(() -> forward(caller));
			}
		});
	}

	int port() {
		return this.listener.getLocalPort();
	}

	/** Returns how many connections the proxy has accepted so far. */
	public int connections() {
		return this.connections.get();
	}

	public synchronized void set(State state) {
		this.state = state;
		if (state == State.REJECTING) {
			for (Socket socket : this.sockets) {
				try {
					socket.close();
				}
				catch (IOException ex) {
					throw new UncheckedIOException(ex);
				}
			}
		}
		notifyAll();
	}

	/** Closes the existing connections, and forwards new connections to another port. */
	public synchronized void redirect(int port) {
		if (port != this.target) {
			State before = this.state;
			this.target = port;
			set(State.REJECTING);
			set(before);
		}
	}

	synchronized void partitionChanged() {
		notifyAll();
	}

	private synchronized boolean awaitOpen(Socket caller) throws InterruptedException {
		while (this.state == State.STALLED || (this.state == State.OPEN && this.partitioned.test(caller))) {
			wait();
		}
		return this.state == State.OPEN;
	}

	private void forward(Socket caller) throws IOException, InterruptedException {
		this.sockets.add(caller);
		try (caller) {
			if (awaitOpen(caller)) {
				Socket callee = new Socket(InetAddress.getLoopbackAddress(), this.target);
				background(() -> copy(callee, caller, caller));
				copy(caller, callee, caller);
			}
		}
		finally {
			this.sockets.remove(caller);
		}
	}

	private void copy(Socket from, Socket to, Socket caller) throws IOException, InterruptedException {
		this.sockets.add(from);
		try (from; to) {
			to.setTcpNoDelay(true);
			byte[] buffer = new byte[16_384];
			int count = from.getInputStream().read(buffer);
			// A stalled network does not deliver the end of the stream either.
			while (awaitOpen(caller) && count >= 0) {
				to.getOutputStream().write(buffer, 0, count);
				count = from.getInputStream().read(buffer);
			}
		}
		finally {
			this.sockets.remove(from);
		}
	}

	/** Runs a task on a daemon thread until its socket is closed. */
	static Thread background(SocketTask task) {
		Thread thread = new Thread(() -> {
			try {
				task.run();
			}
			catch (IOException | InterruptedException ignored) {
				// Closing the socket or interrupting the thread stops the task.
			}
		});
		thread.setDaemon(true);
		thread.start();
		return thread;
	}

	@Override
	public void close() throws IOException {
		this.listener.close();
		set(State.REJECTING);
	}

	public enum State {

		/** Forwards all traffic. */
		OPEN,

		/** Holds back all traffic without closing connections, as a partition does. */
		STALLED,

		/** Closes all existing and new connections, as a restarting server does. */
		REJECTING

	}

	interface SocketTask {

		void run() throws IOException, InterruptedException;

	}

}
