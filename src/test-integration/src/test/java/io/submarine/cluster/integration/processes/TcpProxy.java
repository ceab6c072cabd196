package io.submarine.cluster.integration.processes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

import io.submarine.cluster.testing.FreePorts;

/**
 * Forwards connections to a loopback port, so that a test can interrupt or count them
 * without root privileges. This class is thread-safe.
 */
public final class TcpProxy implements AutoCloseable {

	private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

	private final AtomicInteger connections = new AtomicInteger();

	private final ServerSocket listener;

	private final int target;

	private volatile State state = State.OPEN;

	TcpProxy(int target) throws IOException {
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

	private synchronized boolean awaitOpen() throws InterruptedException {
		while (this.state == State.STALLED) {
			wait();
		}
		return this.state == State.OPEN;
	}

	private void forward(Socket caller) throws IOException, InterruptedException {
		try (caller) {
			if (awaitOpen()) {
				Socket callee = new Socket(InetAddress.getLoopbackAddress(), this.target);
				background(() -> copy(callee, caller));
				copy(caller, callee);
			}
		}
	}

	private void copy(Socket from, Socket to) throws IOException, InterruptedException {
		this.sockets.add(from);
		try (from; to) {
			to.setTcpNoDelay(true);
			byte[] buffer = new byte[16_384];
			int count = from.getInputStream().read(buffer);
			// A stalled network does not deliver the end of the stream either.
			while (awaitOpen() && count >= 0) {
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
