package io.submarine.cluster.internal.event;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.submarine.cluster.FeedGap;
import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.feed.FeedFilter;
import io.submarine.cluster.internal.client.lease.LeaseCommands;
import io.submarine.cluster.internal.client.lease.LeaseKeeper;
import io.submarine.cluster.internal.client.lease.LeaseKeeper.Loss;
import io.submarine.cluster.internal.client.lease.LeaseKeeper.Policy;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.Delete;
import io.submarine.cluster.internal.protocol.Deletion;
import io.submarine.cluster.internal.protocol.FeedItem;
import io.submarine.cluster.internal.protocol.Keys;
import io.submarine.cluster.internal.protocol.Put;
import io.submarine.cluster.internal.protocol.Reply;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Moment;
import org.jspecify.annotations.Nullable;

/**
 * An entry that tells listeners when this instance may have lost events. The entry is
 * attached to a lease, so it expires if the instance crashes with an event in memory.
 * Listeners report every removal as a gap, except for the revocation of the lease at a
 * graceful shutdown. Thread-safe.
 */
final class PublisherMarker {

	private static final Duration TTL = Duration.ofSeconds(9);

	/** Leaves a transaction a third of the time to live to commit before the gap. */
	private static final Policy POLICY = new Policy(TTL.dividedBy(6), TTL.multipliedBy(2).dividedBy(3), false);

	private final ClusterClient client;

	private final Duration timeout;

	private final BooleanSupplier hasUnsentEvents;

	@GuardedBy("this")
	private @Nullable CompletableFuture<LeaseKeeper> stored;

	PublisherMarker(ClusterClient client, Duration timeout, BooleanSupplier hasUnsentEvents) {
		this.client = client;
		this.timeout = timeout;
		this.hasUnsentEvents = hasUnsentEvents;
	}

	static FeedFilter addTo(FeedFilter filter) {
		return filter.withEntries(Keys.PUBLISHERS).withoutPuts();
	}

	static @Nullable FeedGap gapOf(FeedItem item) {
		return (item.hasDeletion() && item.getDeletion().getCause() != Deletion.Cause.LEASE_REVOKED)
				? new FeedGap(1, item.getRevision(), FeedGap.Cause.EVENTS_LOST) : null;
	}

	/**
	 * Returns a future that completes when the entry is known to exist. No request is
	 * needed while the renewals of the lease succeed.
	 */
	CompletableFuture<Boolean> ensure() {
		return current().thenCompose((lease) -> lease.isHeld() ? CompletableFuture.completedFuture(true)
				: renew(lease.id(), this.timeout).thenCompose((ttl) -> {
					if (ttl > 0) {
						return CompletableFuture.completedFuture(true);
					}
					lease.close();
					return ensure();
				}));
	}

	/** Lets the entry expire, so that listeners report a gap. */
	synchronized void abandon() {
		if (this.stored != null) {
			var _ = this.stored.thenAccept(Callbacks.logged(LeaseKeeper::close));
		}
	}

	private synchronized CompletableFuture<LeaseKeeper> current() {
		if (this.stored == null || this.stored.isCompletedExceptionally()
				|| (this.stored.isDone() && !this.stored.join().isAlive())) {
			Moment sentAt = this.client.scheduler().clock().now();
			this.stored = write(LeaseCommands.grant(TTL).toBuilder())
				.thenCompose((reply) -> store(reply.getLease().getId(), sentAt));
		}
		return this.stored;
	}

	private CompletableFuture<LeaseKeeper> store(long id, Moment sentAt) {
		String key = Keys.PUBLISHERS + id;
		return write(Command.newBuilder().setPut(Put.newBuilder().setKey(key).setLeaseId(id))).thenApply((reply) -> {
			LeaseKeeper lease = new LeaseKeeper(id, sentAt, POLICY,
					this.client.scheduler().newLoop("the event publisher", this.client.ownTasks()),
					(limit, held) -> renew(id, limit), (loss) -> {
						// The client is about to revoke the lease, which causes no gap.
						if (loss == Loss.STOPPED && this.hasUnsentEvents.getAsBoolean()) {
							var _ = write(Command.newBuilder().setDelete(Delete.newBuilder().setKey(key)));
						}
					});
			lease.revokeAtStop(this.client.heldLeases());
			lease.start();
			return lease;
		});
	}

	private CompletableFuture<Long> renew(long id, Duration limit) {
		return this.client.keepAlive(List.of(id), limit).thenApply((ttls) -> ttls.get(0));
	}

	private CompletableFuture<Reply> write(Command.Builder command) {
		return this.client.write("The request to register an event publisher", command.setReservedKeys(true).build(),
				this.timeout);
	}

}
