package io.submarine.cluster.testing;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntPredicate;

import org.jspecify.annotations.Nullable;

/**
 * Forwards the connections of one client to a database on a loopback port. A test or a
 * benchmark can thus make that database distant, interrupt the connections, or freeze the
 * client between two of its messages, without root privileges. This class is thread-safe.
 */
public final class TcpProxy implements AutoCloseable {

	/** Limits the data in transit, so that a stalled connection blocks its sender. */
	private static final int CHUNKS_IN_TRANSIT = 256;

	private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

	private final int port = FreePorts.next();

	private final LongAdder roundTrips = new LongAdder();

	private volatile @Nullable Freeze freeze;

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

	/**
	 * Returns a JDBC URL that leads to the same database through this proxy. It turns off
	 * the TLS that MySQL offers by default, which would hide the messages.
	 */
	public String inFrontOf(String url) {
		String proxied = url.replaceFirst(":\\d+/", ":" + this.port + "/");
		return url.startsWith("jdbc:mysql:")
				? proxied + (url.contains("?") ? "&" : "?") + "sslMode=DISABLED&allowPublicKeyRetrieval=true" : proxied;
	}

	/** Returns how often the client has begun a request, on all of its connections. */
	public long roundTrips() {
		return this.roundTrips.sum();
	}

	/**
	 * Freezes the client before its next message that matches. The database receives the
	 * earlier messages, even if they were sent in the same packet. All connections then
	 * stay {@link State#STALLED} until the state is set again, which also cancels a
	 * freeze that has not happened yet. The connections must not be encrypted.
	 * @param type tests the type of each message, one at a time. That is the first byte
	 * for PostgreSQL, such as {@code 'S'} for Sync, and the command for MySQL and MariaDB
	 * @return a future with the type of the message that is being withheld
	 */
	public CompletableFuture<Integer> freezeBefore(IntPredicate type) {
		Freeze next = new Freeze(type, new CompletableFuture<>());
		this.freeze = next;
		return next.happened();
	}

	/** Delays the traffic in each direction, on existing and new connections. */
	public void set(Latency latency) {
		this.latency = latency;
	}

	public synchronized void set(State state) {
		this.state = state;
		this.freeze = null;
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
				ClientMessages messages = new ClientMessages();
				background(() -> copy(callee, caller, (bytes, out) -> {
					messages.responded();
					out.write(bytes);
				}));
				copy(caller, callee, (bytes, out) -> deliverRequest(messages, bytes, out));
			}
		}
		finally {
			this.sockets.remove(caller);
		}
	}

	private void deliverRequest(ClientMessages messages, byte[] bytes, OutputStream out)
			throws IOException, InterruptedException {
		if (messages.beginsRoundTrip()) {
			this.roundTrips.increment();
		}
		int delivered = 0;
		for (ClientMessages.Start start : messages.startsIn(bytes)) {
			Freeze due = stallIfDue(start.type());
			if (due != null) {
				out.write(bytes, delivered, start.offset() - delivered);
				delivered = start.offset();
				due.happened().complete(start.type());
				if (!awaitOpen()) {
					throw new SocketException("The connection was closed while its client was frozen");
				}
			}
		}
		out.write(bytes, delivered, bytes.length - delivered);
	}

	private synchronized @Nullable Freeze stallIfDue(int type) {
		Freeze pending = this.freeze;
		if (pending == null || !pending.type().test(type)) {
			return null;
		}
		set(State.STALLED);
		return pending;
	}

	/**
	 * Reads and writes on separate threads, so that the delays of consecutive chunks
	 * overlap instead of adding up.
	 */
	private void copy(Socket from, Socket to, Delivery delivery) throws IOException, InterruptedException {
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
				delivery.deliver(chunk.bytes, to.getOutputStream());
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
	public static Thread background(SocketTask task) {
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

		/** Returns the latency that adds the given time to each round trip. */
		public static Latency perRoundTrip(Duration time) {
			return new Latency(time.dividedBy(2), time.dividedBy(2));
		}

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

	private record Freeze(IntPredicate type, CompletableFuture<Integer> happened) {
	}

	private interface Delivery {

		void deliver(byte[] bytes, OutputStream out) throws IOException, InterruptedException;

	}

	/** Work that ends when its socket is closed. */
	public interface SocketTask {

		void run() throws IOException, InterruptedException;

	}

}
