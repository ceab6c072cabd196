package io.submarine.cluster.internal.instance;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.lease.LeaseKeeper;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Moment;
import org.slf4j.Logger;

/**
 * Tells the last server that a client is shutting down too, so that the server waits for
 * the client's requests and jobs. A client sends no reports, so it writes an entry under
 * {@link Keys#LEAVING_CLIENTS} instead. The entry is attached to a lease, which the
 * client revokes when it stops, and which expires if the client is killed.
 */
final class ShutdownAnnouncement {

	private static final Logger logger = Loggers.get(ShutdownAnnouncement.class);

	private static final String WHAT = "The announcement of the shutdown";

	private static final Duration TTL = Duration.ofSeconds(9);

	private ShutdownAnnouncement() {
	}

	/**
	 * Starts to write the entry, and returns immediately.
	 */
	static void publish(ClusterClient client) {
		if (!client.isRunning()) {
			return;
		}
		Loop loop = client.scheduler().newLoop("the shutdown announcement", client.ownTasks());
		Moment sentAt = loop.clock().now();
		var unused = write(client,
				Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(TTL.toMillis())))
			.thenComposeAsync((reply) -> {
				long lease = reply.getLease().getId();
				keep(client, lease, sentAt, loop);
				return write(client, Command.newBuilder()
					.setPut(Put.newBuilder().setKey(Keys.LEAVING_CLIENTS + lease).setLeaseId(lease)));
			}, client.ownTasks())
			.whenComplete((reply, failure) -> {
				// A client without work can stop before the entry has been written.
				if (failure != null && !client.isStopped()) {
					logger.warn(
							"This client could not announce its shutdown to cluster '{}'. If all servers are "
									+ "shutting down too, they do not wait for its requests and jobs. Cause: {}",
							client.displayName(), failure.getMessage());
				}
			});
	}

	private static void keep(ClusterClient client, long lease, Moment sentAt, Loop loop) {
		LeaseKeeper keeper = new LeaseKeeper(lease, sentAt, new LeaseKeeper.Policy(TTL.dividedBy(3), TTL, false), loop,
				(timeout, held) -> client.keepAlive(List.of(lease), timeout, held).thenApply((ttls) -> ttls.get(0)),
				(loss) -> logger.debug("The announcement of the shutdown has ended ({})", loss));
		if (keeper.revokeAtStop(client.heldLeases())) {
			keeper.start();
		}
	}

	private static CompletableFuture<Reply> write(ClusterClient client, Command.Builder command) {
		return client.write(WHAT, command.setReservedKeys(true).build(), TTL);
	}

}
