package io.submarine.cluster.internal.client;

import java.security.SecureRandom;
import java.time.Duration;

import io.submarine.cluster.internal.client.lease.LeaseKeeper;
import io.submarine.cluster.internal.client.lease.LeaseKeeper.Policy;
import io.submarine.cluster.internal.protocol.CallReply;
import io.submarine.cluster.internal.protocol.CallRequest;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.FormatLevel;
import io.submarine.cluster.internal.protocol.LinkException;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.protocol.SessionOpen;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Opens a session when a write needs one, and keeps renewing the session. If the response
 * to an open request is lost, another session is opened, and the unused first session
 * expires. Must be used only on the client thread, except for {@link #ended}.
 */
final class SessionKeeper {

	private static final Logger logger = Loggers.get(SessionKeeper.class);

	private static final Duration OPEN_LIMIT = Duration.ofSeconds(2);

	/**
	 * A random token that proves that a command comes from the client that opened the
	 * session. Never 0, which stands for no owner.
	 */
	final long owner = new SecureRandom().nextLong() | 1;

	private final String cluster;

	private final Duration ttl;

	private final ClientThread thread;

	private final Router router;

	private final KeepAlives keepAlives;

	private @Nullable Opening opening;

	private volatile @Nullable LeaseKeeper session;

	SessionKeeper(ClientSettings settings, ClientThread thread, Router router, KeepAlives keepAlives) {
		this.cluster = settings.cluster();
		this.ttl = settings.sessionTtl();
		this.thread = thread;
		this.router = router;
		this.keepAlives = keepAlives;
	}

	/**
	 * Asks the given leader to open a session, unless such a request to the same leader
	 * is already in flight.
	 */
	void open(ServerRoute leader, WriteDispatcher writes) {
		if (this.opening == null || this.opening.server != leader) {
			this.opening = new Opening(leader, writes);
			this.opening.send(CallRequest.newBuilder()
				.setFormatLevel(FormatLevel.NEWEST)
				.setCommand(Command.newBuilder()
					.setOwner(this.owner)
					.setSessionOpen(SessionOpen.newBuilder().setTtlMillis(this.ttl.toMillis()))));
		}
	}

	/**
	 * Stops renewing the given session because it has ended. This method is thread-safe.
	 */
	void ended(long id) {
		LeaseKeeper present = this.session;
		if (present != null && present.id() == id) {
			present.close();
		}
	}

	private void keep(long id, WriteDispatcher writes) {
		LeaseKeeper earlier = this.session;
		if (earlier != null) {
			earlier.close();
		}
		Duration period = this.ttl.dividedBy(3);
		Duration wait = period.dividedBy(2);
		// Keep renewing even if renewals are not confirmed in time. Nothing relies on
		// the session still existing, and the next write detects an expired session.
		LeaseKeeper keeper = new LeaseKeeper(id, this.thread.loop.clock().now(), new Policy(period, this.ttl, false),
				this.thread.loop, (timeout, held) -> this.keepAlives.renewWithOthers(id, period, wait),
				(loss) -> this.thread.execute(() -> writes.sessionExpiring(id)));
		this.session = keeper;
		keeper.start();
	}

	private final class Opening extends EngineCall {

		private final WriteDispatcher writes;

		Opening(ServerRoute leader, WriteDispatcher writes) {
			super(SessionKeeper.this.thread, leader, OPEN_LIMIT);
			this.writes = writes;
		}

		@Override
		void answered(CallReply answer) {
			if (isReplaced()) {
				return;
			}
			Reply reply = answer.getCommand();
			if (reply.hasLease()) {
				long id = reply.getLease().getId();
				logger.debug("The client of cluster '{}' opened session {}", SessionKeeper.this.cluster, id);
				keep(id, this.writes);
				this.writes.sessionOpened(id);
			}
			else if (reply.hasFailure()) {
				this.writes.sessionRejected(reply.getFailure());
			}
			else {
				SessionKeeper.this.router.rejected(this.server, answer.getRefusal());
				this.writes.sessionDelayed();
			}
		}

		@Override
		void failed(LinkException failure, boolean silent) {
			if (!isReplaced()) {
				SessionKeeper.this.router.failed(this.server, failure);
				this.writes.sessionDelayed();
			}
		}

		/**
		 * Returns whether this request has been superseded by a request to another
		 * leader. If it has not, this method marks the request as finished so that a new
		 * one can be sent.
		 */
		private boolean isReplaced() {
			boolean replaced = !equals(SessionKeeper.this.opening);
			if (!replaced) {
				SessionKeeper.this.opening = null;
			}
			return replaced;
		}

	}

}
