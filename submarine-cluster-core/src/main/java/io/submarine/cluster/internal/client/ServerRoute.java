package io.submarine.cluster.internal.client;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.ClusterService;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.protocol.LocalServer;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls to one server, either over a network connection or directly if the server
 * runs in this process. The connection is opened lazily by the first call. An idle
 * connection may be closed, in which case the next call reopens it.
 */
final class ServerRoute implements TopicTransport.Server {

	private static final ClusterService CLOSED = new ClosedService("the connection was closed");

	private final ServerAddress address;

	final @Nullable LocalServer local;

	private final @Nullable Connector connector;

	private final LongSupplier dataSet;

	private volatile @Nullable Connection connection;

	@GuardedBy("this")
	private boolean closed;

	private final AtomicLong lastId = new AtomicLong();

	/**
	 * The address that the server reports for itself, which may differ from the
	 * configured address.
	 */
	volatile ServerAddress identity;

	/**
	 * Whether the server has replied to any call since the last status request was sent.
	 */
	volatile boolean replied;

	/**
	 * Whether a call other than a status request has been made since the last call to
	 * {@link #noteUse}.
	 */
	private volatile boolean called;

	/**
	 * Whether the server has responded to a status request and has not failed since.
	 */
	volatile boolean reached;

	/**
	 * Whether the server can handle this client's requests. Set to {@code false} if its
	 * latest status shows that it is not serving or has a different data set.
	 */
	volatile boolean serves = true;

	// The fields below are accessed only on the client thread.

	/**
	 * Whether a status request is in flight.
	 */
	boolean asked;

	private @Nullable Long askedAt;

	/**
	 * Whether the server has ever responded to a status request.
	 */
	boolean answered;

	/**
	 * The number of consecutive status responses in which the server reported no leader
	 * although this client knew one.
	 */
	int answersWithoutLeader;

	/**
	 * The number of consecutive status requests that have timed out.
	 */
	int timeouts;

	long lastUsed;

	private ServerRoute(ServerAddress address, @Nullable LocalServer local, @Nullable Connector connector,
			LongSupplier dataSet) {
		this.address = address;
		this.identity = address;
		this.local = local;
		this.connector = connector;
		this.dataSet = dataSet;
	}

	static ServerRoute within(LocalServer server, LongSupplier dataSet) {
		return new ServerRoute(server.address(), server, null, dataSet);
	}

	static ServerRoute over(Connector connector, ServerAddress address, LongSupplier dataSet) {
		return new ServerRoute(address, null, connector, dataSet);
	}

	boolean isLocal() {
		return this.local != null;
	}

	boolean isTo(ServerAddress server) {
		return this.identity.equals(server) || this.address.equals(server);
	}

	@Override
	public void call(CallRequest.Builder request, ReplyReceiver receiver) {
		if (!this.called && !request.hasStatus()) {
			this.called = true;
		}
		service().call(request.setId(this.lastId.incrementAndGet()).setDataSet(this.dataSet.getAsLong()).build(),
				receiver);
	}

	/**
	 * Returns the service for calling the server, opening a connection if necessary.
	 * After {@link #close}, all calls to a remote server fail.
	 */
	ClusterService service() {
		if (this.local != null) {
			return this.local;
		}
		Connection present = this.connection;
		return (present != null) ? present : connect();
	}

	private synchronized ClusterService connect() {
		if (this.closed || this.connector == null) {
			return CLOSED;
		}
		Connection present = this.connection;
		if (present == null) {
			present = this.connector.connect(this.address);
			this.connection = present;
		}
		return present;
	}

	/**
	 * Returns whether the next call would have to open a connection first.
	 */
	boolean isDisconnected() {
		return this.local == null && this.connection == null;
	}

	/**
	 * Closes the current connection. The next call opens a new one.
	 */
	synchronized void disconnect() {
		Connection last = this.connection;
		this.connection = null;
		if (last != null) {
			last.close();
		}
	}

	/**
	 * Closes the route permanently. Calls in flight fail, and further calls are rejected.
	 */
	synchronized void close() {
		this.closed = true;
		disconnect();
	}

	void noteUse(long now) {
		if (this.called) {
			this.called = false;
			this.lastUsed = now;
		}
	}

	void noteReply() {
		if (!this.replied) {
			this.replied = true;
		}
	}

	/**
	 * Records that a status request is about to be sent.
	 */
	void noteStatusRequest(long now) {
		this.asked = true;
		this.askedAt = now;
		this.replied = false;
	}

	void noteStatus(boolean useful) {
		this.answered = true;
		this.timeouts = 0;
		this.serves = useful;
		this.reached = true;
	}

	boolean wasAskedSince(long moment) {
		Long last = this.askedAt;
		return last != null && last - moment >= 0;
	}

	@Override
	public String toString() {
		return this.identity.equals(this.address) ? this.address.toString() : this.address + " = " + this.identity;
	}

}
