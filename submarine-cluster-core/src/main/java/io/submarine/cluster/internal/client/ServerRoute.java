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
import org.jspecify.annotations.Nullable;

/**
 * Leads calls to one server: over a connection, or directly if the server is in this
 * process. The connection opens with the first call. It may be closed while it is idle;
 * the next call opens it again.
 */
final class ServerRoute {

	private static final ClusterService CLOSED = new ClosedService("the connection was closed");

	private final ServerAddress address;

	private final @Nullable ClusterService local;

	private final @Nullable Connector connector;

	private final LongSupplier dataSet;

	private volatile @Nullable Connection connection;

	private boolean closed;

	private final AtomicLong lastId = new AtomicLong();

	/** The server's own name for itself. The configuration may have another one. */
	private volatile ServerAddress identity;

	/** Whether a reply came since the last question for the status. */
	private volatile boolean replied;

	/** Whether a call other than that question was made since {@link #noteUse}. */
	private volatile boolean called;

	/** Whether the server has answered that question, and has not failed since. */
	private volatile boolean reached;

	/** False if its last answer showed that the server is of no use to this client. */
	private volatile boolean serves = true;

	// The rest is confined to the client's thread.

	/** Whether a question for the status is in flight. */
	private boolean asked;

	private @Nullable Long askedAt;

	/** Whether the server has ever answered that question. */
	private boolean answered;

	/** Answers in a row without a leader, while there is one. */
	private int answersWithoutLeader;

	long lastUsed;

	private ServerRoute(ServerAddress address, @Nullable ClusterService local, @Nullable Connector connector,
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

	ServerAddress identity() {
		return this.identity;
	}

	void identify(ServerAddress self) {
		this.identity = self;
	}

	void call(CallRequest.Builder request, ReplyReceiver receiver) {
		if (!this.called && !request.hasStatus()) {
			this.called = true;
		}
		service().call(request.setId(this.lastId.incrementAndGet()).setDataSet(this.dataSet.getAsLong()).build(),
				receiver);
	}

	/** The server, connected by now. After {@link #close}, its calls fail. */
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

	/** Whether a call would have to connect first. */
	boolean isDisconnected() {
		return this.local == null && this.connection == null;
	}

	/** Closes the connection until the next call. */
	synchronized void disconnect() {
		Connection last = this.connection;
		this.connection = null;
		if (last != null) {
			last.close();
		}
	}

	/** Ends all calls in flight on this route, and rejects further ones. */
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

	/** The question for the status is about to be sent. */
	void noteQuestion(long now) {
		this.asked = true;
		this.askedAt = now;
		this.replied = false;
	}

	void noteQuestionEnded() {
		this.asked = false;
	}

	boolean isAsked() {
		return this.asked;
	}

	void noteStatus(boolean useful) {
		this.answered = true;
		this.serves = useful;
		this.reached = true;
	}

	void noteLost() {
		this.reached = false;
	}

	/** The server is of no use until its next answer. */
	void bypass() {
		this.serves = false;
	}

	boolean serves() {
		return this.serves;
	}

	boolean isReached() {
		return this.reached;
	}

	boolean hasEverAnswered() {
		return this.answered;
	}

	/** Returns how many there were in a row. */
	int countAnswersWithoutLeader(boolean another) {
		this.answersWithoutLeader = another ? this.answersWithoutLeader + 1 : 0;
		return this.answersWithoutLeader;
	}

	boolean wasAskedSince(long moment) {
		Long last = this.askedAt;
		return last != null && last - moment >= 0;
	}

	boolean hasRepliedSinceQuestion() {
		return this.replied;
	}

	@Override
	public String toString() {
		return this.identity.equals(this.address) ? this.address.toString() : this.address + " = " + this.identity;
	}

}
