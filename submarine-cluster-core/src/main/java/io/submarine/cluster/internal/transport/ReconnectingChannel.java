package io.submarine.cluster.internal.transport;

import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Codec;
import io.grpc.Context;
import io.grpc.DecompressorRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.transport.guard.CallMetadata;
import io.submarine.cluster.internal.transport.guard.PortLimits;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A connection to a server that is opened eagerly and reopened whenever it is lost. The
 * connection is considered up once the server has accepted all of its
 * {@link ReconnectingStream streams}, and lost as soon as any of those streams closes.
 * This class is thread-safe.
 * <p>
 * Each connection attempt uses a new gRPC channel. Reusing a channel would be too slow,
 * because gRPC backs off for up to two minutes after a failed attempt.
 */
public final class ReconnectingChannel {

	private static final Logger log = Loggers.get(ReconnectingChannel.class);

	/**
	 * A decompressor registry that disables compression, so that a received message
	 * cannot expand beyond its size on the wire.
	 */
	static final DecompressorRegistry NO_COMPRESSION = DecompressorRegistry.emptyInstance()
		.with(Codec.Identity.NONE, false);

	static final int WINDOW_BYTES = 1024 * 1024;

	/**
	 * The number of reconnect intervals to wait after the peer has rejected this server,
	 * or after an attempt has reached the wrong server. The delay is longer than usual
	 * because every attempt can cost a TLS handshake.
	 */
	private static final int TICKS_AFTER_REJECTION = 5;

	private enum State {

		FIRST_ATTEMPT, UP, DOWN, CLOSED

	}

	private final ServerAddress server;

	private final Identity self;

	private final EventLoop loop;

	private final TransportSettings settings;

	private final Runnable onUp;

	private final FailureListener onFailure;

	private final Status unknownHost;

	private final CountDownLatch firstAttempt = new CountDownLatch(1);

	/**
	 * The connection state. Writes to this field, {@link #failure} and {@link #channel}
	 * are guarded by {@code this}.
	 */
	private volatile State state = State.FIRST_ATTEMPT;

	private volatile Status failure = Status.UNAVAILABLE.withDescription("the connection has not been established yet");

	/**
	 * The gRPC channel of the most recent connection attempt.
	 */
	private volatile ManagedChannel channel;

	/**
	 * The address of the server that the last connection attempt reached instead of the
	 * intended server, or {@code null} if that did not happen.
	 */
	private volatile @Nullable String reached;

	/**
	 * Whether the last completed connection attempt failed outright, as opposed to timing
	 * out on a peer that is merely unresponsive. See {@link #hasFailed()}.
	 */
	private volatile boolean failed;

	/**
	 * Whether a tick is scheduled. A tick is the periodic task that reconnects and times
	 * out requests. No tick is scheduled while the connection is up and has no pending
	 * requests.
	 */
	private final AtomicBoolean ticking = new AtomicBoolean();

	private volatile Future<?> nextTick = CompletableFuture.completedFuture(null);

	/**
	 * The monotonic time at which a tick was last postponed. Accessed only on the event
	 * loop.
	 */
	private long postponedNanos = Clock.SYSTEM.nanoTime();

	private long openedNanos;

	private List<ReconnectingStream<?, ?, ?>> streams = List.of();

	/**
	 * The number of streams of the current attempt that the server has not accepted yet.
	 * Accessed only on the event loop.
	 */
	private int expected;

	/**
	 * Whether the most recent attempt has failed or its connection has been lost.
	 * Accessed only on the event loop.
	 */
	private boolean lost;

	/**
	 * The monotonic time at which the most recent attempt started. Accessed only on the
	 * event loop.
	 */
	private long attemptNanos;

	/**
	 * The number of ticks until the next connection attempt. Accessed only on the event
	 * loop.
	 */
	private int ticksLeft;

	/**
	 * Creates a connection without opening it. Call {@link #open} to start connecting.
	 * @param server the address of the server to connect to
	 * @param self the identity of this instance
	 * @param loop the event loop that runs all work for the connection
	 * @param settings the timeouts, limits and security settings
	 * @param onUp a callback that runs on the event loop each time the connection is
	 * established
	 * @param onFailure the listener for lost connections and failed connection attempts,
	 * which runs on the event loop and must not block
	 */
	public ReconnectingChannel(ServerAddress server, Identity self, EventLoop loop, TransportSettings settings,
			Runnable onUp, FailureListener onFailure) {
		this.server = server;
		this.self = self;
		this.loop = loop;
		this.settings = settings;
		this.onUp = onUp;
		this.onFailure = onFailure;
		this.unknownHost = Status.UNAVAILABLE.withDescription("cannot resolve the host name " + server.host());
		this.channel = newChannel();
	}

	private ManagedChannel newChannel() {
		CompletableFuture<ManagedChannel> created = new CompletableFuture<>();
		created.complete(newChannel(this.server, this.self, this.loop, this.settings,
				() -> later(() -> lost(created.join(), this.unknownHost, null))));
		return created.join();
	}

	/**
	 * Creates a gRPC channel. The channel resolves the host name when its first call
	 * starts. If the host is unknown, {@code onUnknownHost} runs, and the call remains
	 * pending until the channel is shut down.
	 */
	static ManagedChannel newChannel(ServerAddress server, Identity self, EventLoop loop, TransportSettings settings,
			Runnable onUnknownHost) {
		LinkSettings links = settings.links();
		// gRPC is configured for plaintext because ConnectionSecurity adds encryption
		// and authentication to the socket's pipeline, underneath gRPC.
		ChannelFactory<NioSocketChannel> sockets = () -> {
			NioSocketChannel socket = new NioSocketChannel();
			settings.security().connect(socket, self, server);
			return socket;
		};
		return NettyChannelBuilder.forTarget(ServerNameResolver.target(server))
			.channelFactory(sockets)
			.eventLoopGroup(loop)
			.withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(links.connectTimeout().toMillis()))
			.flowControlWindow(WINDOW_BYTES)
			.usePlaintext()
			.directExecutor()
			.offloadExecutor(ServerNameResolver.THREADS)
			.setNameResolverArg(ServerNameResolver.ON_UNKNOWN_HOST, onUnknownHost)
			.proxyDetector((target) -> null)
			.disableServiceConfigLookUp()
			.disableRetry()
			.decompressorRegistry(NO_COMPRESSION)
			.maxInboundMessageSize(settings.limits().messageBytes())
			.maxInboundMetadataSize(PortLimits.METADATA_BYTES)
			.keepAliveTime(links.pingInterval().toNanos(), TimeUnit.NANOSECONDS)
			.keepAliveTimeout(links.pingTimeout().toNanos(), TimeUnit.NANOSECONDS)
			.keepAliveWithoutCalls(true)
			.intercept(settings.interceptors())
			.build();
	}

	/**
	 * Starts connecting to the server in the background.
	 * @param opened the streams to open each time a connection is established
	 */
	public void open(ReconnectingStream<?, ?, ?>... opened) {
		this.streams = List.of(opened);
		this.openedNanos = Clock.SYSTEM.nanoTime();
		later(this::startStreams);
		scheduleTick();
	}

	/**
	 * Schedules a tick unless one is already scheduled. A tick is needed to start the
	 * next connection attempt and to time out pending requests.
	 */
	void scheduleTick() {
		if (this.ticking.get() || !this.ticking.compareAndSet(false, true)) {
			return;
		}
		// Align ticks to multiples of the interval, so that all connections on an event
		// loop share a single wake-up.
		long interval = this.settings.links().reconnectInterval().toNanos();
		tickAfter(interval - Math.floorMod(Clock.SYSTEM.nanoTime(), interval));
	}

	/**
	 * Postpones the tick if no request is left that could time out. The tick then does
	 * not wake the event loop between two Raft heartbeats. Called on the event loop after
	 * a response.
	 */
	void postponeTick() {
		long now = Clock.SYSTEM.nanoTime();
		long interval = this.settings.links().reconnectInterval().toNanos();
		if (now - this.postponedNanos >= interval / 2 && isUp() && !hasPending() && this.nextTick.cancel(false)) {
			this.postponedNanos = now;
			tickAfter(2 * interval);
		}
	}

	private boolean hasPending() {
		for (ReconnectingStream<?, ?, ?> stream : this.streams) {
			if (stream.hasPending()) {
				return true;
			}
		}
		return false;
	}

	private void tickAfter(long nanos) {
		try {
			this.nextTick = this.loop.schedule(this::tick, nanos, TimeUnit.NANOSECONDS);
		}
		catch (RejectedExecutionException ex) {
			log.trace("Stopped reconnecting to {} and checking its request timeouts because the event loop has "
					+ "shut down", this.server, ex);
		}
	}

	private void tick() {
		this.ticking.set(false);
		if (this.state == State.CLOSED) {
			return;
		}
		// The flag has been cleared, so a request that is added after this check
		// schedules its own tick.
		if (this.state != State.UP || hasPending()) {
			scheduleTick();
		}
		Duration timeout = this.settings.links().connectTimeout();
		if (this.state == State.FIRST_ATTEMPT && Clock.SYSTEM.nanoTime() - this.openedNanos > timeout.toNanos()) {
			down(State.DOWN, Status.UNAVAILABLE
				.withDescription("the connection was not established within " + timeout.toMillis() + " ms"));
		}
		if (this.lost && --this.ticksLeft <= 0 && renew()) {
			startStreams();
		}
		this.streams.forEach(ReconnectingStream::failOverdue);
	}

	private synchronized boolean renew() {
		if (this.state == State.CLOSED) {
			return false;
		}
		this.channel = newChannel();
		this.lost = false;
		return true;
	}

	private void startStreams() {
		this.attemptNanos = Clock.SYSTEM.nanoTime();
		this.expected = this.streams.size();
		try {
			for (ReconnectingStream<?, ?, ?> stream : this.streams) {
				if (!this.lost) {
					stream.start(this.channel);
				}
			}
		}
		catch (RuntimeException | Error ex) {
			log.error("Unexpected exception while connecting to server {}. The connection attempt will be retried.",
					this.server, ex);
			lost(this.channel, Status.UNAVAILABLE.withCause(ex), null);
		}
	}

	/**
	 * Records that the server has accepted one stream, and marks the connection as up
	 * once all streams are accepted. Called on the event loop.
	 */
	void accepted(ManagedChannel from) {
		if (!from.equals(this.channel) || this.lost) {
			return;
		}
		this.expected--;
		synchronized (this) {
			if (this.expected > 0 || this.state == State.CLOSED) {
				return;
			}
			this.state = State.UP;
			this.failed = false;
			this.reached = null;
		}
		this.firstAttempt.countDown();
		this.onUp.run();
		this.streams.forEach(ReconnectingStream::onWritable);
	}

	/**
	 * Marks the connection as lost because one of its streams has closed. Called on the
	 * event loop.
	 */
	void ended(ManagedChannel from, Status reason, Metadata trailers) {
		lost(from, reason, CallMetadata.reached(trailers));
	}

	private void lost(ManagedChannel from, Status reason, @Nullable String otherServer) {
		if (from.equals(this.channel) && !this.lost) {
			this.lost = true;
			if (otherServer != null && !otherServer.equals(this.reached)) {
				log.info(
						"The connection to {} reached a different server, {}, possibly because of a stale DNS "
								+ "record. The address will be resolved again until it reaches the intended server.",
						this.server, otherServer);
			}
			this.reached = otherServer;
			if (this.state != State.CLOSED) {
				this.onFailure.failed(isUp());
			}
			down(State.DOWN, reason);
			// If the peer process is paused, its operating system still accepts TCP
			// connections, and the handshake then times out. Such a peer is not treated
			// as failed.
			this.failed = reason.getCause() instanceof SocketException || reason.equals(this.unknownHost)
					|| Clock.SYSTEM.nanoTime() - this.attemptNanos < ConnectionSecurity.HANDSHAKE_TIMEOUT.toNanos();
			this.ticksLeft = (isRejectedAsServer() || otherServer != null) ? TICKS_AFTER_REJECTION : 1;
			// A postponed tick must not delay the next connection attempt.
			if (this.nextTick.cancel(false)) {
				this.ticking.set(false);
			}
			scheduleTick();
			from.shutdownNow();
		}
	}

	private void down(State next, Status reason) {
		State before;
		synchronized (this) {
			before = this.state;
			if (before == State.CLOSED) {
				return;
			}
			this.failure = reason;
			this.state = next;
		}
		this.firstAttempt.countDown();
		if (before != State.DOWN || next == State.CLOSED) {
			onLoop(() -> this.streams.forEach((stream) -> stream.failAll(reason)));
		}
	}

	/**
	 * Returns whether the connection is up.
	 * @return {@code true} from the time the server has accepted all streams until the
	 * loss of the connection is detected
	 */
	public boolean isUp() {
		return this.state == State.UP;
	}

	/**
	 * Returns whether the last connection attempt failed or the connection was lost.
	 * @return {@code true} if the connection is down; {@code false} if it is up, closed,
	 * or still in its first attempt
	 */
	public boolean isDown() {
		return this.state == State.DOWN;
	}

	/**
	 * Returns whether the connection is down because the server is unreachable or has
	 * rejected the connection, rather than because the server is slow.
	 * @return {@code true} if the last attempt failed outright; {@code false} during the
	 * first attempt, and if the peer accepts TCP connections but does not respond
	 */
	public boolean hasFailed() {
		return this.failed;
	}

	/**
	 * Returns whether this instance connects as a server but the peer does not recognize
	 * it as one.
	 * @return {@code true} if the last connection attempt was rejected for that reason
	 */
	public boolean isRejectedAsServer() {
		return this.self.server() && this.state == State.DOWN
				&& this.failure.getCode() == Status.Code.PERMISSION_DENIED;
	}

	/**
	 * Returns the server that was reached instead of the intended one, for example
	 * because of a stale DNS record.
	 * @return the address that the other server reported as its own, or {@code null} if
	 * the last attempt did not reach the wrong server
	 */
	public @Nullable String wrongServer() {
		return this.reached;
	}

	/**
	 * Returns whether the first connection attempt is still in progress. Requests wait
	 * for the result of that attempt instead of failing immediately.
	 */
	boolean isFirstAttempt() {
		return this.state == State.FIRST_ATTEMPT;
	}

	/**
	 * Waits until the first connection attempt has succeeded or failed, or until the
	 * timeout elapses.
	 * @param timeout the maximum time to wait
	 * @throws InterruptedException if the thread is interrupted while waiting
	 */
	public void awaitFirstAttempt(Duration timeout) throws InterruptedException {
		var _ = this.firstAttempt.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
	}

	/**
	 * Returns the reason why the connection is not up.
	 * @return the status with which the last attempt failed or the connection was lost
	 */
	public Status failure() {
		return this.failure;
	}

	/**
	 * Starts a separate gRPC call that sends a single request, independently of the
	 * long-lived streams.
	 * @param <Q> the request type
	 * @param <R> the response type
	 * @param method the method to call
	 * @param options the call options, such as the deadline
	 * @param request the request to send
	 * @param listener the listener, which is called on the event loop and receives only
	 * as many responses as the caller requests from the returned call
	 * @return the started call
	 */
	public <Q, R> ClientCall<Q, R> call(MethodDescriptor<Q, R> method, CallOptions options, Q request,
			ClientCall.Listener<R> listener) {
		ManagedChannel on = this.channel;
		ClientCall<Q, R> call = startCall(on, method, options, (created) -> listener);
		try {
			call.sendMessage(request);
			call.halfClose();
		}
		catch (IllegalStateException ex) {
			// If a shutdown has canceled the call, gRPC notifies the listener.
			if (!on.isShutdown()) {
				throw ex;
			}
		}
		return call;
	}

	/**
	 * Creates and starts a call. If another thread shuts the channel down between those
	 * two steps, gRPC can throw an exception instead of notifying the listener. A second
	 * call then fails in the regular way.
	 */
	<Q, R> ClientCall<Q, R> startCall(ManagedChannel on, MethodDescriptor<Q, R> method, CallOptions options,
			Function<ClientCall<Q, R>, ClientCall.Listener<R>> listener) {
		boolean wasOpen = !on.isShutdown();
		ClientCall<Q, R> call = newCall(on, method, options);
		try {
			call.start(listener.apply(call), CallMetadata.of(this.self, this.server, this.settings.environment()));
			return call;
		}
		catch (IllegalStateException ex) {
			if (wasOpen && on.isShutdown()) {
				return startCall(on, method, options, listener);
			}
			throw ex;
		}
	}

	/**
	 * Creates a call in the root gRPC context. The current thread may be handling an
	 * incoming call, and a new call that inherited its context would be canceled when the
	 * incoming call finishes.
	 */
	private static <Q, R> ClientCall<Q, R> newCall(ManagedChannel channel, MethodDescriptor<Q, R> method,
			CallOptions options) {
		Context previous = Context.ROOT.attach();
		try {
			return channel.newCall(method, options);
		}
		finally {
			Context.ROOT.detach(previous);
		}
	}

	/**
	 * Runs a task on the event loop. The task runs immediately if the current thread is
	 * the event loop.
	 */
	void onLoop(Runnable task) {
		if (this.loop.inEventLoop()) {
			task.run();
		}
		else {
			later(task);
		}
	}

	/**
	 * Queues a task to run on the event loop after the current task. If the event loop
	 * has shut down, the task runs on the calling thread instead.
	 */
	void later(Runnable task) {
		try {
			this.loop.execute(task);
		}
		catch (RejectedExecutionException ex) {
			task.run();
		}
	}

	/**
	 * Closes the connection and fails all pending calls.
	 */
	public void close() {
		down(State.CLOSED, Status.CANCELLED.withDescription("the connection was closed by this instance"));
		this.channel.shutdownNow();
	}

	/**
	 * Receives each loss of the connection and each failed connection attempt.
	 */
	@FunctionalInterface
	public interface FailureListener {

		/**
		 * Called before the pending requests fail.
		 * @param wasUp whether an established connection was lost
		 */
		void failed(boolean wasUp);

	}

}
