package io.submarine.cluster.internal.transport;

import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Codec;
import io.grpc.Context;
import io.grpc.DecompressorRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.InternalNettyChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.security.ConnectionSecurity;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.transport.guard.CallMetadata;
import io.submarine.cluster.internal.transport.guard.PortLimits;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to a server, which is opened before it is needed, and again after each
 * loss. It is up when the server has accepted all of its {@link ReconnectingStream
 * streams}, and lost when one of them ends. Thread-safe.
 * <p>
 * Each attempt uses a new gRPC channel. A channel whose attempt failed would wait up to
 * two minutes before the next one.
 */
public final class ReconnectingChannel {

	private static final Logger log = LoggerFactory.getLogger(ReconnectingChannel.class);

	/**
	 * Compression is switched off, so a received message cannot be larger than its size
	 * on the wire.
	 */
	static final DecompressorRegistry NO_COMPRESSION = DecompressorRegistry.emptyInstance()
		.with(Codec.Identity.NONE, false);

	static final int WINDOW_BYTES = 1024 * 1024;

	/** A rejected server waits longer: each attempt costs a TLS handshake. */
	private static final int TICKS_AFTER_REJECTION = 5;

	private enum State {

		FIRST_ATTEMPT, UP, DOWN, CLOSED

	}

	private final ServerAddress server;

	private final Identity self;

	private final EventLoop loop;

	private final TransportSettings settings;

	private final Runnable onUp;

	private final Status unknownHost;

	private final CountDownLatch firstAttempt = new CountDownLatch(1);

	/** Guarded by this for writing, like the failure and the channel. */
	private volatile State state = State.FIRST_ATTEMPT;

	private volatile Status failure = Status.UNAVAILABLE.withDescription("not connected yet");

	/** The gRPC channel of the latest attempt. */
	private volatile ManagedChannel channel;

	/** The server that the latest attempt reached, if it was the wrong one. */
	private volatile @Nullable String reached;

	/** Whether the last attempt that has ended found no server to talk to. */
	private volatile boolean failed;

	/** Whether a tick is scheduled. None is while the connection is up and unused. */
	private final AtomicBoolean ticking = new AtomicBoolean();

	private volatile long openedNanos;

	private List<ReconnectingStream<?, ?, ?>> streams = List.of();

	/**
	 * Streams of the latest attempt that are not accepted yet. Belongs to the event loop.
	 */
	private int expected;

	/** Whether the latest attempt has ended. Belongs to the event loop. */
	private boolean lost;

	/** When the latest attempt began. Belongs to the event loop. */
	private long attemptNanos;

	/** Until the next attempt. Belongs to the event loop. */
	private int ticksLeft;

	/**
	 * Creates a connection that is not opened yet.
	 * @param server the server to connect to
	 * @param self the identity of this process
	 * @param loop runs all work of the connection
	 * @param settings timeouts, limits and security
	 * @param onUp run on the event loop each time the connection is up
	 */
	public ReconnectingChannel(ServerAddress server, Identity self, EventLoop loop, TransportSettings settings,
			Runnable onUp) {
		this.server = server;
		this.self = self;
		this.loop = loop;
		this.settings = settings;
		this.onUp = onUp;
		this.unknownHost = Status.UNAVAILABLE.withDescription("no such host: " + server.host());
		this.channel = newChannel();
	}

	private ManagedChannel newChannel() {
		CompletableFuture<ManagedChannel> created = new CompletableFuture<>();
		created.complete(newChannel(this.server, this.self, this.loop, this.settings,
				() -> later(() -> lost(created.join(), this.unknownHost, null))));
		return created.join();
	}

	/**
	 * Looks the host up for its first call, which waits until the channel is shut down if
	 * the host is unknown.
	 */
	static ManagedChannel newChannel(ServerAddress server, Identity self, EventLoop loop, TransportSettings settings,
			Runnable onUnknownHost) {
		LinkSettings links = settings.links();
		// gRPC sees a plain connection: security is added below it.
		NettyChannelBuilder builder = NettyChannelBuilder.forTarget(ServerNameResolver.target(server))
			.usePlaintext()
			.eventLoopGroup(loop)
			.channelFactory(() -> {
				NioSocketChannel socket = new NioSocketChannel();
				settings.security().connect(socket, self, server);
				return socket;
			})
			.withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(links.connectTimeout().toMillis()))
			.directExecutor()
			.offloadExecutor(ServerNameResolver.THREADS)
			.setNameResolverArg(ServerNameResolver.ON_UNKNOWN_HOST, onUnknownHost)
			.proxyDetector((target) -> null)
			.disableServiceConfigLookUp()
			.disableRetry()
			.decompressorRegistry(NO_COMPRESSION)
			.maxInboundMessageSize(settings.limits().messageBytes())
			.maxInboundMetadataSize(PortLimits.METADATA_BYTES)
			.flowControlWindow(WINDOW_BYTES)
			.keepAliveTime(links.pingInterval().toNanos(), TimeUnit.NANOSECONDS)
			.keepAliveTimeout(links.pingTimeout().toNanos(), TimeUnit.NANOSECONDS)
			.keepAliveWithoutCalls(true)
			.intercept(settings.interceptors());
		// Otherwise each connection searches the class path for OpenCensus, which takes
		// longer than everything else.
		InternalNettyChannelBuilder.setTracingEnabled(builder, false);
		return builder.build();
	}

	/**
	 * Begins to connect.
	 * @param opened the streams to open on each new connection
	 */
	public void open(ReconnectingStream<?, ?, ?>... opened) {
		this.streams = List.of(opened);
		this.openedNanos = Clock.SYSTEM.nanoTime();
		later(this::startStreams);
		scheduleTick();
	}

	/**
	 * Makes sure that a tick follows, for a new attempt or the time limit of a request.
	 */
	void scheduleTick() {
		if (this.ticking.get() || !this.ticking.compareAndSet(false, true)) {
			return;
		}
		// All connections of an event loop tick at the same moments, so that they wake it
		// up together.
		long interval = this.settings.links().reconnectInterval().toNanos();
		try {
			var unused = this.loop.schedule(this::tick, interval - Math.floorMod(Clock.SYSTEM.nanoTime(), interval),
					TimeUnit.NANOSECONDS);
		}
		catch (RejectedExecutionException ex) {
			log.trace("{}: the event loop has ended", this.server, ex);
		}
	}

	private void tick() {
		this.ticking.set(false);
		if (this.state == State.CLOSED) {
			return;
		}
		// A request that is added from here on schedules a tick itself.
		if (this.state != State.UP || this.streams.stream().anyMatch(ReconnectingStream::hasPending)) {
			scheduleTick();
		}
		Duration timeout = this.settings.links().connectTimeout();
		if (this.state == State.FIRST_ATTEMPT && Clock.SYSTEM.nanoTime() - this.openedNanos > timeout.toNanos()) {
			down(State.DOWN, Status.UNAVAILABLE.withDescription("no answer within " + timeout));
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
					stream.start(this.channel, CallMetadata.of(this.self, this.server, this.settings.environment()));
				}
			}
		}
		catch (RuntimeException ex) {
			log.error("{}: an attempt to connect failed, the next one follows", this.server, ex);
			lost(this.channel, Status.UNAVAILABLE.withCause(ex), null);
		}
	}

	/** The server has accepted a stream. Called on the event loop. */
	void accepted(ManagedChannel from) {
		if (from != this.channel || this.lost) {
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

	/** A stream has ended. Called on the event loop. */
	void ended(ManagedChannel from, Status reason, Metadata trailers) {
		lost(from, reason, CallMetadata.reached(trailers));
	}

	private void lost(ManagedChannel from, Status reason, @Nullable String otherServer) {
		if (from == this.channel && !this.lost) {
			this.lost = true;
			if (otherServer != null && !otherServer.equals(this.reached)) {
				log.info("The address {} leads to the server {}. It is looked up again until that changes", this.server,
						otherServer);
			}
			this.reached = otherServer;
			down(State.DOWN, reason);
			// The machine of a paused process takes connections, which then time out.
			this.failed = reason.getCause() instanceof SocketException || reason.equals(this.unknownHost)
					|| Clock.SYSTEM.nanoTime() - this.attemptNanos < ConnectionSecurity.HANDSHAKE_TIMEOUT.toNanos();
			this.ticksLeft = (isRejectedAsServer() || otherServer != null) ? TICKS_AFTER_REJECTION : 1;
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
	 * @return true from the server's acceptance until the loss of the connection is known
	 */
	public boolean isUp() {
		return this.state == State.UP;
	}

	/**
	 * Returns whether the last attempt to connect has failed, or the connection was lost.
	 * @return false during the first attempt
	 */
	public boolean isDown() {
		return this.state == State.DOWN;
	}

	/**
	 * Returns whether the connection is down for more than being slow.
	 * @return false while the first attempt goes on, and if the other end takes
	 * connections but stays silent
	 */
	public boolean hasFailed() {
		return this.failed;
	}

	/**
	 * Returns whether the other end does not know this process as a server.
	 * @return true if the latest attempt ended for that reason
	 */
	public boolean isRejectedAsServer() {
		return this.self.server() && this.state == State.DOWN
				&& this.failure.getCode() == Status.Code.PERMISSION_DENIED;
	}

	/**
	 * Returns the server that the address leads to, if it is the wrong one.
	 * @return its own address; {@code null} unless the latest attempt ended for that
	 * reason
	 */
	public @Nullable String wrongServer() {
		return this.reached;
	}

	/** Whether calls have to wait for the result of the first attempt. */
	boolean isFirstAttempt() {
		return this.state == State.FIRST_ATTEMPT;
	}

	/**
	 * Waits until the first attempt has succeeded or failed.
	 * @param timeout the maximum time to wait
	 * @throws InterruptedException if the thread is interrupted
	 */
	public void awaitFirstAttempt(Duration timeout) throws InterruptedException {
		var unused = this.firstAttempt.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
	}

	/**
	 * Returns why the connection is not up.
	 * @return the reason why the latest attempt ended
	 */
	public Status failure() {
		return this.failure;
	}

	/**
	 * Starts a call with one request, beside the streams.
	 * @param <Q> the request
	 * @param <R> the answer
	 * @param method the method to call
	 * @param options the call's deadline
	 * @param request the request
	 * @param listener receives as many answers as the caller requests, on the event loop
	 * @return the call
	 */
	public <Q, R> ClientCall<Q, R> call(MethodDescriptor<Q, R> method, CallOptions options, Q request,
			ClientCall.Listener<R> listener) {
		ClientCall<Q, R> call = newCall(this.channel, method, options);
		call.start(listener, CallMetadata.of(this.self, this.server, this.settings.environment()));
		call.sendMessage(request);
		call.halfClose();
		return call;
	}

	/**
	 * Creates a call outside the gRPC context of the present thread. Otherwise it would
	 * end with the incoming call that the thread may be handling.
	 */
	static <Q, R> ClientCall<Q, R> newCall(ManagedChannel channel, MethodDescriptor<Q, R> method, CallOptions options) {
		Context previous = Context.ROOT.attach();
		try {
			return channel.newCall(method, options);
		}
		finally {
			Context.ROOT.detach(previous);
		}
	}

	/** Runs a task on the event loop; at once if this is the event loop. */
	void onLoop(Runnable task) {
		if (this.loop.inEventLoop()) {
			task.run();
		}
		else {
			later(task);
		}
	}

	/** Runs a task on the event loop, after its present task. */
	void later(Runnable task) {
		try {
			this.loop.execute(task);
		}
		catch (RejectedExecutionException ex) {
			task.run();
		}
	}

	/** Closes the connection, and fails all calls on it. */
	public void close() {
		down(State.CLOSED, Status.CANCELLED.withDescription("closed by this process"));
		this.channel.shutdownNow();
	}

}
