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

/**
 * The state of one incoming connection to the cluster port, including the result of its
 * authentication. This class is thread-safe.
 */
public final class AcceptedConnection implements AuthenticationContext {

	/**
	 * The gRPC attribute key under which the connection is available to its calls.
	 */
	static final Attributes.Key<AcceptedConnection> KEY = Attributes.Key.create("io.submarine.cluster.connection");

	/**
	 * The remote and local addresses, which together identify a connection. The remote
	 * address alone is not unique if the port is bound to several local addresses.
	 */
	record Ends(@Nullable SocketAddress remote, @Nullable SocketAddress local) {

	}

	private final Channel channel;

	private final PortGuard guard;

	private final Ends ends;

	private volatile boolean called;

	/**
	 * The total size in bytes of the partially received messages on this connection.
	 * Accessed only on the event loop.
	 */
	private long incompleteBytes;

	/**
	 * The address of the remote server if that server sends Raft messages over this
	 * connection, otherwise {@code null}.
	 */
	private volatile @Nullable String peer;

	/**
	 * Tests whether the caller may use a given identity in its calls. This field is
	 * {@code null} until the caller has been authenticated.
	 */
	private volatile @Nullable Predicate<Identity> identities;

	AcceptedConnection(Channel channel, PortGuard guard) {
		this.channel = channel;
		this.guard = guard;
		this.ends = new Ends(channel.remoteAddress(), channel.localAddress());
	}

	/**
	 * Returns the connection over which a call was received.
	 * @param call a call that has passed the checks of {@link CallGuard}
	 * @return the connection of the call
	 */
	public static AcceptedConnection of(ServerCall<?, ?> call) {
		AcceptedConnection connection = call.getAttributes().get(KEY);
		if (connection == null) {
			throw new IllegalStateException("The gRPC call is not associated with an accepted connection");
		}
		return connection;
	}

	Ends ends() {
		return this.ends;
	}

	/**
	 * Returns the event loop that handles the calls of this connection.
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

	/**
	 * Returns whether the channel has been registered with an event loop. The connection
	 * cannot be closed before then.
	 */
	boolean isRegistered() {
		return this.channel.isRegistered();
	}

	/**
	 * Records that a call on this connection has passed all checks, so that the timeout
	 * for the first call does not close the connection.
	 */
	void markCalled() {
		this.called = true;
	}

	boolean hasCalled() {
		return this.called;
	}

	/**
	 * Adjusts the total size of the partially received messages by the given number of
	 * bytes, which can be negative.
	 * @return the new total in bytes
	 */
	long addIncomplete(long bytes) {
		this.incompleteBytes += bytes;
		return this.incompleteBytes;
	}

	/**
	 * Marks this connection as the one over which the calling server sends its Raft
	 * messages, and closes that server's previous Raft connections.
	 * @param headers the headers of a call from that server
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
		var _ = this.channel.closeFuture().addListener((closed) -> task.run());
	}

	/**
	 * Counts and logs the rejection, and closes the connection. Does nothing if the
	 * connection is already closed.
	 */
	void reject(ConnectionRefusal refusal, String reason) {
		if (this.channel.isOpen()) {
			this.guard.count(refusal, this, reason);
			close();
		}
	}

	/**
	 * Closes the connection immediately. The close starts at the handler nearest to the
	 * socket in order to bypass gRPC, which would first send a GOAWAY frame and wait up
	 * to ten seconds for the peer.
	 */
	public void close() {
		ChannelHandlerContext outermost = this.channel.pipeline().firstContext();
		var _ = (outermost != null) ? outermost.close() : this.channel.close();
	}

	@Override
	public String toString() {
		return String.valueOf(this.ends.remote());
	}

}
