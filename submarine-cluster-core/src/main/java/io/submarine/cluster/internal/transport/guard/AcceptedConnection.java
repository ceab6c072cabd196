package io.submarine.cluster.internal.transport.guard;

import java.net.SocketAddress;
import java.util.function.Predicate;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.submarine.cluster.internal.security.AuthenticationContext;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.stats.ServerStats.ConnectionRefusal;
import org.jspecify.annotations.Nullable;

/** One connection to the port. Thread-safe. */
public final class AcceptedConnection implements AuthenticationContext {

	/** Where gRPC keeps the connection of a call. */
	static final Attributes.Key<AcceptedConnection> KEY = Attributes.Key.create("io.submarine.cluster.connection");

	/**
	 * The addresses of both ends. The remote address alone is not unique if the port is
	 * bound to several local addresses.
	 */
	record Ends(@Nullable SocketAddress remote, @Nullable SocketAddress local) {

	}

	private final Channel channel;

	private final PortGuard guard;

	private final Ends ends;

	private volatile boolean called;

	/** Size of the messages that are not complete. Belongs to the event loop. */
	private long incompleteBytes;

	/** The server at the other end, if it sends Raft messages on this connection. */
	private volatile @Nullable String peer;

	/**
	 * Accepts the caller's possible identities; {@code null} until it is authenticated.
	 */
	private volatile @Nullable Predicate<Identity> identities;

	AcceptedConnection(Channel channel, PortGuard guard) {
		this.channel = channel;
		this.guard = guard;
		this.ends = new Ends(channel.remoteAddress(), channel.localAddress());
	}

	/**
	 * Returns the connection of a call.
	 * @param call a call that {@link CallGuard} has let in
	 * @return its connection
	 */
	public static AcceptedConnection of(ServerCall<?, ?> call) {
		AcceptedConnection connection = call.getAttributes().get(KEY);
		if (connection == null) {
			throw new IllegalStateException("a call without a connection");
		}
		return connection;
	}

	Ends ends() {
		return this.ends;
	}

	/**
	 * Returns the thread that serves the connection's calls.
	 * @return one of the port's event loops
	 */
	public EventLoop loop() {
		return this.channel.eventLoop();
	}

	@Override
	public @Nullable String member(String cluster) {
		return this.guard.member(cluster);
	}

	@Override
	public void authenticated(Predicate<Identity> allowed) {
		this.identities = allowed;
	}

	@Override
	public void rejected(String reason) {
		this.guard.count(ConnectionRefusal.UNPROVEN, this, reason);
	}

	boolean isAuthenticated() {
		return this.identities != null;
	}

	boolean isAuthenticatedAs(Identity caller) {
		Predicate<Identity> allowed = this.identities;
		return allowed != null && allowed.test(caller);
	}

	boolean isOpen() {
		return this.channel.isOpen();
	}

	/** Before that, the connection cannot be closed. */
	boolean isRegistered() {
		return this.channel.isRegistered();
	}

	/** A call was let in, so the connection may stay. */
	void called() {
		this.called = true;
	}

	boolean hasCalled() {
		return this.called;
	}

	/**
	 * Changes the size of the messages that are not complete.
	 * @return the size now
	 */
	long addIncomplete(long bytes) {
		this.incompleteBytes += bytes;
		return this.incompleteBytes;
	}

	/**
	 * Makes this the only connection over which a server sends its Raft messages. Closes
	 * the server's other ones.
	 * @param headers the headers of a call by that server
	 */
	public void becomePeer(Metadata headers) {
		this.peer = headers.get(CallMetadata.MEMBER);
		this.guard.closeOthersOf(this);
	}

	boolean isPeer() {
		return this.peer != null;
	}

	boolean isSamePeer(AcceptedConnection other) {
		String present = this.peer;
		return present != null && present.equals(other.peer);
	}

	void onClose(Runnable task) {
		var unused = this.channel.closeFuture().addListener((closed) -> task.run());
	}

	/** Counts the reason and closes the connection, unless it is closed already. */
	void refuse(ConnectionRefusal refusal, String reason) {
		if (this.channel.isOpen()) {
			this.guard.count(refusal, this, reason);
			close();
		}
	}

	/**
	 * Closes at once, from the outermost handler: gRPC would first send a GOAWAY frame,
	 * and wait up to ten seconds for the other end.
	 */
	public void close() {
		ChannelHandlerContext outermost = this.channel.pipeline().firstContext();
		var unused = (outermost != null) ? outermost.close() : this.channel.close();
	}

	@Override
	public String toString() {
		return String.valueOf(this.ends.remote());
	}

}
