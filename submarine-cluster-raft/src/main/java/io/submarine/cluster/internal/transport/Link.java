package io.submarine.cluster.internal.transport;

import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import com.google.protobuf.MessageLite;
import io.netty.channel.EventLoop;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.transport.LinkFailure.Kind;
import io.submarine.cluster.internal.transport.frame.Frame;
import io.submarine.cluster.internal.transport.frame.OutgoingFrame;

/**
 * A connection to a server that is opened eagerly, and reopened whenever it is lost. Each
 * attempt resolves the host name again, so that the server is found after its address has
 * changed. This class is thread-safe.
 * <p>
 * A link has one or more <em>lanes</em>, each with its own socket. The requests of a lane
 * are delivered in the order of the calls, and never wait for the data of another lane.
 * The link is up while the server has accepted all lanes.
 */
public final class Link {

	private static final Logger log = Loggers.get(Link.class);

	/**
	 * The number of reconnect intervals to wait after the peer has rejected this server,
	 * or after an attempt has reached the wrong server. The delay is longer than usual
	 * because every attempt can cost a TLS handshake.
	 */
	private static final int INTERVALS_AFTER_REJECTION = 5;

	private enum State {

		FIRST_ATTEMPT, UP, DOWN, CLOSED

	}

	private final ServerAddress server;

	private final Identity self;

	private final EventLoop loop;

	private final TransportSettings settings;

	private final Runnable onUp;

	private final FailureListener onFailure;

	/** For each lane, the size of the requests that are waiting for a response. */
	private final List<AtomicLong> pendingBytes;

	private final CountDownLatch firstAttempt = new CountDownLatch(1);

	/** Writes to this field and to {@link #failure} are guarded by {@code this}. */
	private volatile State state = State.FIRST_ATTEMPT;

	private volatile LinkFailure failure;

	private volatile ConnectionAttempt attempt;

	private volatile boolean failed;

	/** When the most recent attempt started. Accessed only on the event loop. */
	private long attemptNanos;

	/**
	 * Creates a link without opening it.
	 * @param server the address of the server to connect to
	 * @param self the identity of this instance
	 * @param lanes the number of lanes
	 * @param loop the event loop that runs all work for the link
	 * @param settings the timeouts, limits and security settings
	 * @param onUp runs on the event loop each time the link is established
	 * @param onFailure runs on the event loop after each lost connection and each failed
	 * attempt, and must not block
	 */
	public Link(ServerAddress server, Identity self, int lanes, EventLoop loop, TransportSettings settings,
			Runnable onUp, FailureListener onFailure) {
		this.server = server;
		this.self = self;
		this.loop = loop;
		this.settings = settings;
		this.onUp = onUp;
		this.onFailure = onFailure;
		this.pendingBytes = Stream.generate(AtomicLong::new).limit(lanes).toList();
		this.failure = LinkFailure.of(Kind.DOWN, server, "the connection has not been established yet");
		this.attempt = newAttempt();
	}

	private ConnectionAttempt newAttempt() {
		return new ConnectionAttempt(this.server, this.self, this.pendingBytes.size(), this.loop, this.settings,
				this::established, this::lost);
	}

	/** Starts connecting in the background. */
	public void open() {
		long timeout = this.settings.links().connectTimeout().toMillis();
		tryExecute(() -> {
			connect();
			var _ = this.loop.schedule(() -> {
				// The attempt continues, but requests no longer wait for it.
				if (this.state == State.FIRST_ATTEMPT) {
					down(LinkFailure.of(Kind.DOWN, this.server,
							"the connection was not established within %s ms".formatted(timeout)));
				}
			}, timeout, TimeUnit.MILLISECONDS);
		});
	}

	private void connect() {
		ConnectionAttempt current = this.attempt;
		this.attemptNanos = Clock.SYSTEM.nanoTime();
		var _ = LastKnownAddresses.SYSTEM.resolve(this.server.host())
			.thenAccept(Callbacks.logged((found) -> tryExecute(() -> current.connect(found))));
	}

	private void established() {
		this.failed = false;
		if (change(State.UP, this.failure)) {
			this.onUp.run();
		}
	}

	private void lost(LinkFailure reason) {
		if (this.state == State.CLOSED) {
			return;
		}
		if (reason.reached() != null && !reason.reached().equals(wrongServer())) {
			log.info(
					"The connection to {} reached a different server, {}, possibly because of a stale DNS "
							+ "record. The address will be resolved again until it reaches the intended server.",
					this.server, reason.reached());
		}
		// If the peer process is paused, its operating system still accepts TCP
		// connections, and the handshake then times out. Such a peer has not failed.
		this.failed = reason.cause() instanceof SocketException || reason.cause() instanceof UnknownHostException
				|| Clock.SYSTEM.nanoTime() - this.attemptNanos < ConnectionSecurity.HANDSHAKE_TIMEOUT.toNanos();
		// Align the attempts, so that all links of an event loop share one wake-up.
		long interval = this.settings.links().reconnectInterval().toNanos();
		int intervals = (reason.kind() == Kind.UNPROVEN || reason.reached() != null) ? INTERVALS_AFTER_REJECTION : 1;
		var _ = this.loop.schedule(this::reconnect,
				intervals * interval - Math.floorMod(Clock.SYSTEM.nanoTime(), interval), TimeUnit.NANOSECONDS);
		try {
			this.onFailure.failed(isUp());
		}
		finally {
			down(reason);
		}
	}

	private void reconnect() {
		if (this.state != State.CLOSED) {
			this.attempt = newAttempt();
			connect();
		}
	}

	private void down(LinkFailure reason) {
		if (change(State.DOWN, reason)) {
			this.attempt.failPending(reason);
		}
	}

	private synchronized boolean change(State next, LinkFailure reason) {
		if (this.state == State.CLOSED) {
			return false;
		}
		this.failure = reason;
		this.state = next;
		this.firstAttempt.countDown();
		return true;
	}

	/**
	 * Sends a request. During the first attempt, the request waits for the result of that
	 * attempt. Afterward, it fails on the calling thread if the link is down.
	 * @param lane the number of the lane
	 * @param call the request
	 * @param maximumPendingBytes the maximum total size of the lane's requests that are
	 * waiting for a response
	 */
	public void call(int lane, PendingCall<?> call, long maximumPendingBytes) {
		if (call.reserve(this.pendingBytes.get(lane), maximumPendingBytes)) {
			start(lane, call);
		}
		else {
			call.fail(LinkFailure.of(Kind.OVERLOADED, this.server,
					"the requests waiting for a response from this server would exceed the limit of %s bytes"
						.formatted(maximumPendingBytes)));
		}
	}

	void start(int lane, Exchange exchange) {
		ConnectionAttempt current = this.attempt;
		// Queue a task even on the event loop. Otherwise, this exchange could overtake
		// one that another thread has started earlier.
		boolean queued = acceptsRequests() && tryExecute(() -> {
			if (acceptsRequests() && !current.hasEnded()) {
				current.lane(lane).start(exchange);
			}
			else {
				exchange.fail(this.failure);
			}
		});
		if (!queued) {
			exchange.fail(this.failure);
		}
	}

	/**
	 * Sends a small message that receives no response. It is dropped unless the link is
	 * up.
	 * @param lane the number of the lane
	 * @param type the type of the frame
	 * @param message the message
	 */
	public void send(int lane, int type, MessageLite message) {
		Requester requester = this.attempt.lane(lane);
		if (isUp()) {
			tryExecute(() -> requester.send(() -> new OutgoingFrame(type, Frame.NO_ID, message)));
		}
	}

	private boolean acceptsRequests() {
		State now = this.state;
		return now == State.UP || now == State.FIRST_ATTEMPT;
	}

	/**
	 * Returns whether the link is up.
	 * @return {@code true} from the time the server has accepted all lanes until the loss
	 * of one lane is detected
	 */
	public boolean isUp() {
		return this.state == State.UP;
	}

	/**
	 * Returns whether the last attempt failed or the connection was lost.
	 * @return {@code false} if the link is up, closed, or still in its first attempt
	 */
	public boolean isDown() {
		return this.state == State.DOWN;
	}

	/**
	 * Returns whether the link is down because the server is unreachable or has rejected
	 * the connection, rather than because the server is slow.
	 * @return {@code false} during the first attempt, and if the peer accepts TCP
	 * connections but does not respond
	 */
	public boolean hasFailed() {
		return this.failed;
	}

	/**
	 * Returns whether this instance connects as a server but the peer does not recognize
	 * it as one.
	 * @return {@code true} if the last attempt was rejected for that reason
	 */
	public boolean isRejectedAsServer() {
		return this.self.server() && isDown() && this.failure.kind() == Kind.UNPROVEN;
	}

	/**
	 * Returns the server that was reached instead of the intended one, for example
	 * because of a stale DNS record.
	 * @return the address that the other server reported as its own, or {@code null} if
	 * the last attempt did not reach the wrong server
	 */
	public @Nullable String wrongServer() {
		return isDown() ? this.failure.reached() : null;
	}

	/**
	 * Waits until the first attempt has succeeded or failed, or until the timeout
	 * elapses.
	 * @param timeout the maximum time to wait
	 * @throws InterruptedException if the thread is interrupted while waiting
	 */
	public void awaitFirstAttempt(Duration timeout) throws InterruptedException {
		var _ = this.firstAttempt.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
	}

	/**
	 * Returns the reason why the link is not up.
	 * @return the failure of the last attempt or connection
	 */
	public LinkFailure failure() {
		return this.failure;
	}

	/**
	 * Runs a task on the event loop after a delay, or immediately if the event loop has
	 * shut down.
	 * @param task the task
	 * @param nanos the delay
	 */
	public void schedule(Runnable task, long nanos) {
		try {
			var _ = this.loop.schedule(task, nanos, TimeUnit.NANOSECONDS);
		}
		catch (RejectedExecutionException ex) {
			task.run();
		}
	}

	/** Queues a task on the event loop, or runs it immediately if that has shut down. */
	void later(Runnable task) {
		if (!tryExecute(task)) {
			task.run();
		}
	}

	private boolean tryExecute(Runnable task) {
		try {
			this.loop.execute(task);
			return true;
		}
		catch (RejectedExecutionException ex) {
			return false;
		}
	}

	/** Closes the link and fails all pending requests and streams. */
	public void close() {
		LinkFailure reason = LinkFailure.of(Kind.DOWN, this.server, "the connection was closed by this instance");
		if (change(State.CLOSED, reason)) {
			tryExecute(() -> {
				this.attempt.close();
				this.attempt.failPending(reason);
			});
		}
	}

	/** Receives each loss of the connection and each failed attempt. */
	@FunctionalInterface
	public interface FailureListener {

		/**
		 * Called before the pending requests fail.
		 * @param wasUp whether an established connection was lost
		 */
		void failed(boolean wasUp);

	}

}
