package io.submarine.cluster.internal.transport.guard;

import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.protocol.Greeting;
import io.submarine.cluster.internal.protocol.GreetingReply;
import io.submarine.cluster.internal.security.AuthenticationContext;
import io.submarine.cluster.internal.security.Identity;
import io.submarine.cluster.internal.stats.ServerStats.ConnectionRefusal;
import io.submarine.cluster.internal.transport.frame.DisconnectException;
import io.submarine.cluster.internal.transport.frame.Frame;
import io.submarine.cluster.internal.transport.frame.FrameSocket;
import io.submarine.cluster.internal.transport.frame.FrameType;
import io.submarine.cluster.internal.transport.frame.OutgoingFrame;

/**
 * One incoming connection to the cluster port. It passes frames on only after the caller
 * has been authenticated and its greeting has been accepted.
 */
public final class AcceptedConnection implements AuthenticationContext, FrameSocket.Listener {

	private final Channel channel;

	private final InetSocketAddress remote;

	private final PortGuard guard;

	private final IncompleteFrameGuard incomplete;

	private final FrameSocket socket;

	/** Tests whether the caller may use an identity, once it is authenticated. */
	private volatile @Nullable Predicate<Identity> identities;

	/** The accepted greeting. */
	private volatile @Nullable Greeting greeting;

	private FrameSocket.@Nullable Listener responder;

	AcceptedConnection(Channel channel, InetSocketAddress remote, PortGuard guard, PortLimits limits,
			AtomicLong incompleteBytesOfAll) {
		this.channel = channel;
		this.remote = remote;
		this.guard = guard;
		this.incomplete = new IncompleteFrameGuard(channel, limits, incompleteBytesOfAll, this::isPeer,
				(violation) -> socket().close(violation));
		this.socket = new FrameSocket(channel, this, this.incomplete::update);
	}

	/**
	 * Returns the socket on which to respond.
	 * @return the socket
	 */
	public FrameSocket socket() {
		return this.socket;
	}

	/**
	 * Returns whether the caller has been accepted as a server.
	 * @return {@code false} for a client, and before the greeting
	 */
	public boolean isPeer() {
		Greeting accepted = this.greeting;
		return accepted != null && accepted.getServer();
	}

	Channel channel() {
		return this.channel;
	}

	InetSocketAddress remote() {
		return this.remote;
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

	boolean isAccepted() {
		return this.greeting != null;
	}

	/**
	 * Returns whether this is an earlier connection of the server that sent a greeting.
	 */
	boolean isReplacedBy(Greeting later) {
		Greeting own = this.greeting;
		return own != null && own.getServer() && later.getServer() && own.getMember().equals(later.getMember())
				&& own.getLane() == later.getLane();
	}

	@Override
	public void onFrame(Frame frame) throws DisconnectException {
		if (this.responder != null) {
			this.responder.onFrame(frame);
			return;
		}
		Predicate<Identity> allowed = this.identities;
		if (allowed == null) {
			throw frame.unexpected();
		}
		Greeting received = frame.parse(Greeting.parser());
		GreetingReply reply = this.guard.greet(this, received, allowed);
		if (reply.getVerdict() == GreetingReply.Verdict.ACCEPTED) {
			this.greeting = received;
			this.socket.send(frameOf(reply));
			this.socket.flush();
			this.responder = this.guard.serve(this);
		}
		else {
			this.socket.sendLast(frameOf(reply));
			this.socket.close();
		}
	}

	private static OutgoingFrame frameOf(GreetingReply reply) {
		return new OutgoingFrame(FrameType.GREETING, Frame.NO_ID, reply);
	}

	@Override
	public void onClosed(@Nullable Throwable cause) {
		this.incomplete.update(0);
		if (cause instanceof DisconnectException disconnect) {
			ConnectionRefusal refusal = switch (disconnect.reason()) {
				case CLOSED -> null;
				case SILENT -> ConnectionRefusal.SILENT;
				case VIOLATION -> ConnectionRefusal.HOSTILE;
				case NOT_ALLOWED, EARLIER_RELEASE -> ConnectionRefusal.NOT_ALLOWED;
			};
			if (refusal != null) {
				this.guard.count(refusal, this, "the caller " + cause.getMessage());
			}
			if (refusal == ConnectionRefusal.HOSTILE && !isAccepted()) {
				// A caller that uses TLS learns from any response that this server does
				// not.
				this.socket.sendLast(frameOf(
						GreetingRules.reject(GreetingReply.Verdict.INCOMPATIBLE, "the caller " + cause.getMessage())));
			}
		}
		if (this.responder != null) {
			this.responder.onClosed(cause);
		}
	}

	/** Counts and logs the rejection, and closes the connection. Needs the event loop. */
	void reject(ConnectionRefusal refusal, String reason) {
		if (this.channel.isOpen()) {
			this.guard.count(refusal, this, reason);
			this.socket.close();
		}
	}

	/** Closes the connection from any thread, once it has been given to an event loop. */
	void close() {
		this.socket.execute(this.socket::close);
	}

	@Override
	public String toString() {
		return this.remote.toString();
	}

}
