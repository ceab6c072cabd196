package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.concurrent.Clock;
import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.internal.concurrent.Moment;
import io.submarine.cluster.internal.lease.LeaseKeeper;
import io.submarine.cluster.internal.lease.LeaseKeeper.Loss;
import io.submarine.cluster.internal.lease.LeaseKeeper.Policy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A lease of the application. It is trusted for its whole time to live. */
final class HeldLease implements ClusterLease {

	private static final Logger logger = LoggerFactory.getLogger(ClusterLease.class);

	private static final int RENEWALS = 3;

	private static final Duration MIN_TTL = Duration.ofMillis(300);

	private final MetadataCalls metadataCalls;

	private final Duration ttl;

	private final LeaseKeeper keeper;

	private final CompletableFuture<Void> lost = new CompletableFuture<>();

	private HeldLease(MetadataCalls metadataCalls, long id, Duration ttl, Loop loop, Moment sentAt) {
		this.metadataCalls = metadataCalls;
		this.ttl = ttl;
		this.keeper = new LeaseKeeper(id, sentAt, new Policy(ttl.dividedBy(RENEWALS), ttl, true), loop,
				(left) -> metadataCalls.client.keepAlive(List.of(id), left).thenApply((ttls) -> ttls.get(0)),
				this::lost);
	}

	static ReplyReader<?, ClusterLease> grant(MetadataCalls metadataCalls, Duration ttl, Loop loop) {
		if (ttl.compareTo(MIN_TTL) < 0) {
			throw new IllegalArgumentException(
					"a time to live of %s is too short to be renewed: at least %s".formatted(ttl, MIN_TTL));
		}
		Moment sentAt = loop.clock().now();
		CompletableFuture<HeldLease> held = new CompletableFuture<>();
		CompletableFuture<Long> granted = metadataCalls.grant(ttl).toFuture(metadataCalls.client.ownTasks());
		// Read after the call, which may have started the client first.
		long deadline = loop.clock().nanoTime() + metadataCalls.timeout.toNanos();
		var unused = granted.whenComplete((id, failure) -> {
			if (failure != null) {
				held.completeExceptionally(failure);
			}
			else {
				var unusedToo = confirm(metadataCalls, id, ttl, loop.clock(), sentAt, deadline)
					.thenAccept((at) -> held.complete(new HeldLease(metadataCalls, id, ttl, loop, at)));
			}
		});
		return ReplyReader.ofWrite("grant a lease of " + ttl, held, HeldLease::start);
	}

	/**
	 * Renews a lease whose grant has waited, as for a start or an election. Its holder
	 * would get it lost otherwise.
	 * @return when the last confirmed request was sent
	 */
	private static CompletableFuture<Moment> confirm(MetadataCalls metadataCalls, long id, Duration ttl, Clock clock,
			Moment sentAt, long deadline) {
		Moment now = clock.now();
		if (now.nanosSince(sentAt) < ttl.toNanos() / RENEWALS) {
			return CompletableFuture.completedFuture(sentAt);
		}
		// Within the time limit of the grant, unless a pause of this process has used
		// that up.
		long left = deadline - now.nanos();
		return metadataCalls.client.keepAlive(List.of(id), (left > 0) ? Duration.ofNanos(left) : metadataCalls.timeout)
			.handle((ttls, failure) -> (failure == null && ttls.get(0) > 0) ? now : sentAt);
	}

	private ClusterLease start() {
		if (this.keeper.revokeAtStop(this.metadataCalls.client.heldLeases())) {
			this.keeper.start();
		}
		else {
			var unused = this.metadataCalls.revoke(id());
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
				logger.warn("Lease {} is lost: it ended when the application context was stopped", id());
				this.lost.complete(null);
				return this.lost;
			});
			return;
		}
		if (loss == Loss.UNCONFIRMED) {
			logger.warn(
					"Lease {} is lost: the cluster has confirmed no renewal for {} ms. It is no longer renewed, and its entries are deleted when it ends",
					id(), this.ttl.toMillis());
		}
		else {
			logger.info("Lease {} has ended, and its entries were deleted", id());
		}
		this.lost.complete(null);
	}

	@Override
	public void onLost(Runnable task) {
		var unused = this.lost.thenRunAsync(() -> {
			try {
				task.run();
			}
			catch (Throwable ex) {
				logger.error("The task for the end of lease {} failed", id(), ex);
			}
		}, this.metadataCalls.client.callbacks());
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
			logger.info("{}. The lease is no longer renewed and ends within {}", ex.getMessage(), this.ttl);
		}
	}

}
