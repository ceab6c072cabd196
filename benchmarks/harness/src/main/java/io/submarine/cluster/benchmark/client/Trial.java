package io.submarine.cluster.benchmark.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

import io.submarine.cluster.benchmark.Message;
import io.submarine.cluster.benchmark.client.Input.Order;
import io.submarine.cluster.benchmark.client.Workload.Operation;

/**
 * The input and the resources of one line of the table, in one process.
 * <p>
 * To measure a delivery, the calling process sends an order with a unique number. The
 * listening process checks the order and returns the number in a UDP datagram, which
 * costs the same for all systems.
 */
public final class Trial {

	private static final Duration LIMIT = Duration.ofSeconds(30);

	private static final AtomicLong numbers = new AtomicLong();

	private static final Map<Long, CompletableFuture<Void>> expected = new ConcurrentHashMap<>();

	private static final DatagramSocket socket = openSocket();

	private static volatile Trial current;

	private final Deque<AutoCloseable> endings = new ArrayDeque<>();

	private final Message request;

	private final Object value;

	private final int callerPort;

	private volatile boolean subscribed;

	private Trial(Message request) {
		this.request = request;
		this.value = Input.valueOf(request.text("input")).generate(request.number("seed"), number("value-size"));
		this.callerPort = isPartner() ? number("port") : socket.getLocalPort();
	}

	static Trial begin(Message request) {
		current = new Trial(request);
		return current;
	}

	/** Returns the latest trial, or null in a process that is only a server. */
	public static Trial current() {
		return current;
	}

	static int port() {
		return socket.getLocalPort();
	}

	public static void check(boolean condition, String problem) {
		if (!condition) {
			throw new IllegalStateException(problem);
		}
	}

	/** Returns a name for keys, locks and topics that no other trial uses. */
	public String name() {
		return this.request.text("name");
	}

	public int size() {
		return number("size");
	}

	public int callers() {
		return number("callers");
	}

	/** Returns a directory that all processes of the system share. */
	public Path folder() {
		return Path.of(this.request.text("folder"));
	}

	/** Returns whether this process must listen for deliveries. */
	public boolean listens() {
		return Boolean.parseBoolean(this.request.text("listens"));
	}

	public Object value() {
		return this.value;
	}

	public Order order() {
		return (Order) this.value;
	}

	public void checkValue(Object actual) {
		check(this.value.equals(actual), "The value differs from the value that was written");
	}

	/** Adds a check or a cleanup, which runs after the measurement, in reverse order. */
	public void atEnd(AutoCloseable ending) {
		this.endings.push(ending);
	}

	/** Returns an operation that sends an order, and blocks until it has arrived. */
	public Operation delivery(Function<Order, CompletableFuture<?>> sender) {
		return Workload.blocking(() -> {
			// A subscription may become active after the first message has been sent.
			for (int attempt = 0; !this.subscribed && attempt < LIMIT.toSeconds(); attempt++) {
				if (deliver(sender, Duration.ofSeconds(1))) {
					this.subscribed = true;
					return;
				}
			}
			check(this.subscribed && deliver(sender, LIMIT), "A message did not arrive intact within 30 seconds");
		});
	}

	/** Like {@link #delivery}, for a sender without a future. */
	public Operation blockingDelivery(Consumer<Order> sender) {
		return delivery((order) -> {
			sender.accept(order);
			return Workload.DONE;
		});
	}

	private boolean deliver(Function<Order, CompletableFuture<?>> sender, Duration limit) throws Exception {
		long number = numbers.incrementAndGet();
		CompletableFuture<Void> arrival = new CompletableFuture<>();
		expected.put(number, arrival);
		sender.apply(order().withNumber(number)).get();
		try {
			arrival.get(limit.toMillis(), TimeUnit.MILLISECONDS);
			return true;
		}
		catch (TimeoutException ex) {
			return false;
		}
	}

	public void received(Order order) {
		checkValue(order.withNumber(0));
		received(order.number());
	}

	public void received(long number) {
		try {
			socket.send(new DatagramPacket(ByteBuffer.allocate(Long.BYTES).putLong(number).array(), Long.BYTES,
					InetAddress.getLoopbackAddress(), this.callerPort));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	void end() throws Exception {
		Exception failure = null;
		while (!this.endings.isEmpty()) {
			try {
				this.endings.pop().close();
			}
			catch (Exception ex) {
				failure = (failure != null) ? failure : ex;
			}
		}
		if (failure != null) {
			throw failure;
		}
	}

	private boolean isPartner() {
		return this.request.fields().containsKey("port");
	}

	private int number(String name) {
		return (int) this.request.number(name);
	}

	private static DatagramSocket openSocket() {
		try {
			DatagramSocket opened = new DatagramSocket(0, InetAddress.getLoopbackAddress());
			Thread reader = new Thread(() -> readArrivals(opened), "arrivals");
			reader.setDaemon(true);
			reader.start();
			return opened;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static void readArrivals(DatagramSocket source) {
		DatagramPacket packet = new DatagramPacket(new byte[Long.BYTES], Long.BYTES);
		try {
			while (true) {
				source.receive(packet);
				CompletableFuture<Void> arrival = expected.remove(ByteBuffer.wrap(packet.getData()).getLong());
				if (arrival != null) {
					arrival.complete(null);
				}
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
