package io.submarine.cluster.integration.processes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.testing.FreePorts;

/**
 * Forwards connections to a loopback port, so that a test can interrupt or delay them
 * without root privileges. This class is thread-safe.
 */
public final class TcpProxy implements AutoCloseable {

	/** Limits the data in transit, so that a stalled connection blocks its sender. */
	private static final int CHUNKS_IN_TRANSIT = 256;

	private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

	private final int port = FreePorts.next();

	private volatile int target;

	private volatile State state = State.OPEN;

	private volatile Latency latency = Latency.NONE;

	private final ServerSocket listener;

	public TcpProxy(int target) throws IOException {
		this.target = target;
		this.listener = new ServerSocket(this.port, 50, InetAddress.getLoopbackAddress());
		background(() -> {
			while (!this.listener.isClosed()) {
				Socket caller = this.listener.accept();
				background(() -> forward(caller));
			}
		});
	}

	/** Returns a JDBC URL that leads to the same database through this proxy. */
	public String inFrontOf(String url) {
		return url.replaceFirst(":\\d+/", ":" + this.port + "/");
	}

	/** Delays the traffic in each direction, on existing and new connections. */
	public void set(Latency latency) {
		this.latency = latency;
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

	private synchronized boolean awaitOpen() throws InterruptedException {
		while (this.state == State.STALLED) {
			wait();
		}
		return this.state == State.OPEN;
	}

	private void forward(Socket caller) throws IOException, InterruptedException {
		this.sockets.add(caller);
		try (caller) {
			if (awaitOpen()) {
				Socket callee = new Socket(InetAddress.getLoopbackAddress(), this.target);
				background(() -> copy(callee, caller));
				copy(caller, callee);
			}
		}
		finally {
			this.sockets.remove(caller);
		}
	}

	/**
	 * Reads and writes on separate threads, so that the delays of consecutive chunks
	 * overlap instead of adding up.
	 */
	private void copy(Socket from, Socket to) throws IOException, InterruptedException {
		this.sockets.add(from);
		BlockingQueue<Chunk> inTransit = new LinkedBlockingQueue<>(CHUNKS_IN_TRANSIT);
		Thread reader = background(() -> read(from, inTransit));
		try (from; to) {
			to.setTcpNoDelay(true);
			while (true) {
				Chunk chunk = inTransit.take();
				TimeUnit.NANOSECONDS.sleep(chunk.dueNanos - System.nanoTime());
				// A stalled network does not deliver the end of the stream either.
				if (!awaitOpen() || chunk.bytes.length == 0) {
					return;
				}
				to.getOutputStream().write(chunk.bytes);
			}
		}
		finally {
			reader.interrupt();
			this.sockets.remove(from);
		}
	}

	private void read(Socket from, BlockingQueue<Chunk> inTransit) throws InterruptedException {
		byte[] buffer = new byte[16_384];
		int count;
		do {
			try {
				count = Math.max(0, from.getInputStream().read(buffer));
			}
			catch (IOException ex) {
				count = 0;
			}
			inTransit.put(new Chunk(Arrays.copyOf(buffer, count), System.nanoTime() + this.latency.nextNanos()));
		}
		while (count > 0);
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
	public synchronized void close() throws IOException {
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

	/** The range of the random time that data needs in one direction. */
	public record Latency(Duration min, Duration max) {

		public static final Latency NONE = new Latency(Duration.ZERO, Duration.ZERO);

		/** A write needs several round trips, so some calls time out. */
		public static final Latency SLOW_LINK = new Latency(Duration.ofMillis(400), Duration.ofMillis(700));

		private long nextNanos() {
			return ThreadLocalRandom.current().nextLong(this.min.toNanos(), this.max.toNanos() + 1);
		}

	}

	/** Data that has been read from a connection. An empty chunk ends the stream. */
	private static final class Chunk {

		private final byte[] bytes;

		private final long dueNanos;

		Chunk(byte[] bytes, long dueNanos) {
			this.bytes = bytes;
			this.dueNanos = dueNanos;
		}

	}

	interface SocketTask {

		void run() throws IOException, InterruptedException;

	}

}
