package io.submarine.cluster.internal.instance;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.submarine.cluster.RaftRole;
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

	/**
	 * The timeout of a request. The first requests normally end before the missing
	 * renewals would allow an early start.
	 */
	private static final int TIMEOUT_MILLIS = 2_000;

	private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

	private final RegistryPoller poller;

	private final Connector connector;

	private final Clock clock;

	private final List<Target> targets = new ArrayList<>();

	private long dueNanos;

	private long lastRequestId;

	ServerProbe(RegistryPoller poller, Connector connector, Clock clock) {
		this.poller = poller;
		this.connector = connector;
		this.clock = clock;
		this.dueNanos = clock.nanoTime();
	}

	/**
	 * Sends the requests that are due, and returns whether the tables show no running
	 * server and no server responds either. May block to read the database.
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
				this.poller.readListedInstances()
					.forEach((address) -> this.targets
						.add(new Target(this.connector.connect(address), tables.row().dataSet())));
			}
			this.targets.forEach((target) -> target.ask(++this.lastRequestId));
			this.dueNanos = this.clock.nanoTime() + INTERVAL_NANOS;
		}
		return gone && this.targets.stream().noneMatch((target) -> target.mayBeServer);
	}

	@Override
	public void close() {
		this.targets.forEach((target) -> target.connection.close());
	}

	private static final class Target implements ReplyReceiver {

		private final Connection connection;

		private final long dataSet;

		private volatile boolean mayBeServer = true;

		Target(Connection connection, long dataSet) {
			this.connection = connection;
			this.dataSet = dataSet;
		}

		void ask(long id) {
			this.connection.call(CallRequest.newBuilder()
				.setId(id)
				.setTimeoutMillis(TIMEOUT_MILLIS)
				.setStatus(StatusQuery.getDefaultInstance())
				.build(), this);
		}

		@Override
		public void onReply(CallReply reply) {
			this.mayBeServer = reply.getStatus().getDataSet() == this.dataSet
					&& !reply.getStatus().getRole().equals(RaftRole.CLIENT.name());
		}

		@Override
		public void onFailure(LinkException failure) {
			this.mayBeServer = false;
		}

	}

}
