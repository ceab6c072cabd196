package io.submarine.cluster.internal.instance;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.RaftRole;
import io.submarine.cluster.ServerAddress;
import io.submarine.cluster.internal.database.RegistryException;
import io.submarine.cluster.internal.database.RegistryPoller;
import io.submarine.cluster.internal.database.Tables;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Connection;
import io.submarine.cluster.internal.protocol.Connector;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.ReplyReceiver;
import io.submarine.cluster.internal.protocol.StatusQuery;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Finds out whether a server still responds although nobody renews the lease. In the
 * tables, a server that cannot reach the database looks like one that has crashed. If a
 * new instance became ready in that situation, a rolling update would stop a server that
 * can neither hand over its data nor store a final backup.
 * <p>
 * The probe only requests the status. An open port would not be enough, because the
 * process may be frozen, or its address may have been reassigned. Only the thread that
 * starts the application may use this class.
 */
final class ServerProbe implements AutoCloseable {

	private static final Logger logger = Loggers.get(ServerProbe.class);

	/**
	 * The operating system accepts a connection quickly even if the process is short of
	 * CPU time.
	 */
	private static final int CONNECT_MILLIS = 500;

	private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

	private final RegistryPoller poller;

	private final Connector connector;

	private final Duration timeout;

	private final Clock clock;

	private final List<Target> targets = new ArrayList<>();

	private long dueNanos;

	/** Whether {@link #targets} is empty only because the last read failed. */
	private boolean readFailed;

	/**
	 * Creates a probe without connecting.
	 * @param timeout how long a process with an open port has to respond. The first TLS
	 * handshake of a busy JVM can take several seconds
	 */
	ServerProbe(RegistryPoller poller, Connector connector, Duration timeout, Clock clock) {
		this.timeout = timeout;
		this.poller = poller;
		this.connector = connector;
		this.clock = clock;
		this.dueNanos = clock.nanoTime();
	}

	/**
	 * Sends the requests that are due, and returns whether the tables show no running
	 * server and no server responds either. May block to read the database and to
	 * connect.
	 */
	boolean areServersGone() {
		boolean gone = this.poller.areServersGone();
		Tables tables = this.poller.tables();
		if (tables == null || tables.row().dataSet() == 0 || tables.row().releasedAt().exists()
				|| !(gone || this.poller.isTakeoverPending())) {
			return gone;
		}
		if (this.clock.nanoTime() - this.dueNanos >= 0) {
			if (this.targets.isEmpty()) {
				findTargets(tables.row().dataSet());
			}
			this.targets.forEach(Target::ask);
			this.dueNanos = this.clock.nanoTime() + INTERVAL_NANOS;
		}
		return gone && !this.readFailed && this.targets.stream().noneMatch(Target::mayBeServer);
	}

	private void findTargets(long dataSet) {
		try {
			this.poller.readListedInstances().forEach((address) -> this.targets.add(new Target(address, dataSet)));
			this.readFailed = false;
		}
		catch (RegistryException ex) {
			// The poller warns if the database remains unavailable.
			if (!this.readFailed) {
				logger.info("This instance could not read the addresses of the other instances from the database, so "
						+ "it cannot check whether a server is still running. It delays its startup and will retry. "
						+ "Cause: {}", ex.getMessage());
			}
			this.readFailed = true;
		}
	}

	@Override
	public void close() {
		this.targets.forEach(Target::close);
	}

	private final class Target implements ReplyReceiver {

		private final ServerAddress address;

		private final long dataSet;

		private @Nullable Connection connection;

		private long lastRequestId;

		private volatile long respondedNanos = ServerProbe.this.clock.nanoTime();

		private volatile State state = State.SILENT;

		Target(ServerAddress address, long dataSet) {
			this.address = address;
			this.dataSet = dataSet;
		}

		boolean mayBeServer() {
			return this.state != State.NO_SERVER
					&& ServerProbe.this.clock.nanoTime() - this.respondedNanos < ServerProbe.this.timeout.toNanos();
		}

		void ask() {
			if (this.state == State.SILENT && !isPortOpen()) {
				this.state = State.NO_SERVER;
			}
			if (this.state == State.NO_SERVER) {
				return;
			}
			if (this.connection == null) {
				this.connection = ServerProbe.this.connector.connect(this.address);
			}
			this.connection.call(CallRequest.newBuilder()
				.setId(++this.lastRequestId)
				.setTimeoutMillis(Math.toIntExact(ServerProbe.this.timeout.toMillis()))
				.setStatus(StatusQuery.getDefaultInstance())
				.build(), this);
		}

		private boolean isPortOpen() {
			try (Socket socket = new Socket(Proxy.NO_PROXY)) {
				socket.connect(new InetSocketAddress(this.address.host(), this.address.port()), CONNECT_MILLIS);
				return true;
			}
			catch (IOException ex) {
				return false;
			}
		}

		@Override
		public void onReply(CallReply reply) {
			this.respondedNanos = ServerProbe.this.clock.nanoTime();
			this.state = (reply.getStatus().getDataSet() == this.dataSet
					&& !reply.getStatus().getRole().equals(RaftRole.CLIENT.name())) ? State.SERVER : State.NO_SERVER;
		}

		@Override
		public void onFailure(LinkException failure) {
			this.state = failure.refused() ? State.NO_SERVER : State.SILENT;
		}

		void close() {
			if (this.connection != null) {
				this.connection.close();
			}
		}

	}

	private enum State {

		SILENT, SERVER, NO_SERVER

	}

}
