package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.client.lease.LeaseKeeper;
import io.submarine.cluster.internal.client.lease.LeaseKeeper.Loss;
import io.submarine.cluster.internal.client.lease.LeaseKeeper.Policy;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Clock;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Moment;
import org.slf4j.Logger;

/**
 * The {@link ClusterLease} implementation for leases that the application holds. A
 * {@link LeaseKeeper} renews the lease three times per time to live. The lease is
 * considered valid for its full time to live after the last confirmed request was sent,
 * without a safety margin.
 */
final class HeldLease implements ClusterLease {

	private static final Logger logger = Loggers.get(ClusterLease.class);

	private static final int RENEWALS = 3;

	private static final Duration MIN_TTL = Duration.ofMillis(300);

	private final MetadataCalls metadataCalls;

	private final Duration ttl;

	private final LeaseKeeper keeper;

	private final CompletableFuture<Void> lost = new CompletableFuture<>();

	private HeldLease(MetadataCalls metadataCalls, long id, Duration ttl, Loop loop, Moment sentAt) {
		this.metadataCalls = metadataCalls;
		this.ttl = ttl;
		this.keeper = new LeaseKeeper(id, sentAt, new Policy(ttl.dividedBy(RENEWALS), ttl, true), loop, this::renew,
				this::lost);
	}

	private CompletableFuture<Long> renew(Duration timeout, BooleanSupplier held) {
		return this.metadataCalls.client.keepAlive(List.of(id()), timeout, held).thenApply((ttls) -> ttls.get(0));
	}

	static ReplyReader<?, ClusterLease> grant(MetadataCalls metadataCalls, Duration ttl, Loop loop) {
		if (ttl.compareTo(MIN_TTL) < 0) {
			throw new IllegalArgumentException(
					("The time to live of %s is too short for a lease that is renewed automatically. It must "
							+ "be at least %s.")
						.formatted(ttl, MIN_TTL));
		}
		Moment sentAt = loop.clock().now();
		return metadataCalls.grant(ttl)
			.continueWith("The request to grant a lease of " + ttl, metadataCalls.client.ownTasks(),
					(granted) -> hold(metadataCalls, granted, ttl, loop, sentAt))
			.map(HeldLease::start);
	}

	private static CompletableFuture<HeldLease> hold(MetadataCalls metadataCalls, CompletableFuture<Long> granted,
			Duration ttl, Loop loop, Moment sentAt) {
		CompletableFuture<HeldLease> held = new CompletableFuture<>();
		// Compute the deadline only after the grant call, because that call may first
		// have to start the client.
		long deadline = loop.clock().nanoTime() + metadataCalls.timeout.toNanos();
		var _ = granted
			.thenCompose((id) -> confirm(metadataCalls, id, ttl, loop.clock(), sentAt, deadline)
				.thenApply((at) -> new HeldLease(metadataCalls, id, ttl, loop, at)))
			.whenComplete(Callbacks.completing(held));
		return held;
	}

	/**
	 * Renews a newly granted lease immediately if the grant took at least a third of the
	 * time to live, for example because it waited for startup or for a Raft leader
	 * election. The lease's validity is measured from the time the request was sent, so
	 * without this renewal the caller could receive a lease that is already considered
	 * lost.
	 * @return a future with the time at which the last confirmed request (the grant or
	 * the renewal) was sent
	 */
	private static CompletableFuture<Moment> confirm(MetadataCalls metadataCalls, long id, Duration ttl, Clock clock,
			Moment sentAt, long deadline) {
		Moment now = clock.now();
		if (now.nanosSince(sentAt) < ttl.toNanos() / RENEWALS) {
			return CompletableFuture.completedFuture(sentAt);
		}
		// Use the time that remains of the grant's timeout. If a process pause has
		// consumed all of it, allow a full timeout again.
		long left = deadline - now.nanos();
		return metadataCalls.client.keepAlive(List.of(id), (left > 0) ? Duration.ofNanos(left) : metadataCalls.timeout)
			.handle((ttls, failure) -> (failure == null && ttls.get(0) > 0) ? now : sentAt);
	}

	private ClusterLease start() {
		if (this.keeper.revokeAtStop(this.metadataCalls.client.heldLeases())) {
			this.keeper.start();
		}
		else {
			var _ = this.metadataCalls.revoke(id()).toFuture(this.metadataCalls.client.callbacks());
		}
		return this;
	}

	@Override
	public long id() {
		return this.keeper.id();
	}

	@Override
	public boolean isHeld() {
		return this.keeper.isHeld();
	}

	private void lost(Loss loss) {
		if (loss == Loss.STOPPED) {
			this.metadataCalls.client.atStart("lease " + id(), () -> {
				logger.warn("Lease {} is lost because the application context was stopped and then restarted. "
						+ "Acquire a new lease and store its entries again if they are still needed.", id());
				this.lost.complete(null);
				return this.lost;
			});
			return;
		}
		if (loss == Loss.UNCONFIRMED) {
			logger.warn("Lease {} is lost because the cluster has not confirmed a renewal for {} ms. The lease "
					+ "is no longer renewed, and the entries attached to it will be deleted when it expires in "
					+ "the cluster.", id(), this.ttl.toMillis());
		}
		else {
			logger.info("Lease {} has expired or was revoked, and the entries attached to it were deleted", id());
		}
		this.lost.complete(null);
	}

	@Override
	public void onLost(Runnable task) {
		var _ = this.lost.thenRunAsync(
				() -> Callbacks.guard(task,
						(ex) -> logger.error("The onLost callback of lease {} threw an exception", id(), ex)),
				this.metadataCalls.client.services());
	}

	@Override
	public void close() {
		if (!this.keeper.close()) {
			return;
		}
		try {
			this.metadataCalls.revoke(id()).await();
		}
		catch (ClusterException ex) {
			logger.info("Could not revoke lease {} while closing it. The lease is no longer renewed and will expire "
					+ "within {}. Cause: {}", id(), this.ttl, ex.getMessage());
		}
	}

}
