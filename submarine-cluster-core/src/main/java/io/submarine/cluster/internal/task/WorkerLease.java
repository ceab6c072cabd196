package io.submarine.cluster.internal.task;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.lease.LeaseKeeper;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.LockTrust;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Moment;
import io.submarine.cluster.task.ClusterTasks;

/**
 * Obtains and renews the lease that identifies this instance as a worker. The lease is
 * trusted for as long as the lease of the instance's locks. Thread-safe.
 */
final class WorkerLease {

	private static final Logger logger = Loggers.get(ClusterTasks.class);

	/** The number of renewals that are sent while the lease is trusted. */
	private static final int RENEWALS = 4;

	/** A new cluster needs a moment to reach its format level. */
	private static final int QUIET_ATTEMPTS = 25;

	private static final Duration PAUSE = Duration.ofMillis(200);

	private final TaskCalls calls;

	private final Duration ttl;

	private final Loop loop;

	private final Runnable onChange;

	private final AtomicBoolean requesting = new AtomicBoolean();

	private final AtomicInteger unsupported = new AtomicInteger();

	private volatile @Nullable LeaseKeeper keeper;

	private volatile long trustedSinceNanos;

	/**
	 * Creates the holder without requesting a lease.
	 * @param onChange called when the lease is granted, doubted, confirmed or lost, and
	 * when a failed request may be repeated. It must not block
	 */
	WorkerLease(TaskCalls calls, Duration ttl, Runnable onChange) {
		this.calls = calls;
		this.ttl = ttl;
		this.loop = calls.client().scheduler().newLoop("the lease of the tasks", calls.client().ownTasks());
		this.onChange = onChange;
	}

	/** Returns the lease, even if it is in doubt, or null if there is none. */
	@Nullable LeaseKeeper current() {
		LeaseKeeper present = this.keeper;
		return (present != null && present.isAlive()) ? present : null;
	}

	long id() {
		LeaseKeeper present = current();
		return (present != null) ? present.id() : 0;
	}

	/** Returns since when the lease has been trusted without interruption. */
	long trustedSinceNanos() {
		return this.trustedSinceNanos;
	}

	/** Requests a lease unless one exists or has been requested. */
	void request() {
		if (current() != null || !this.requesting.compareAndSet(false, true)) {
			return;
		}
		var _ = this.calls.isSupported()
			.thenComposeAsync((supported) -> supported ? grant() : CompletableFuture.completedFuture(false), this.loop)
			.whenComplete((granted, failure) -> {
				if (failure == null && !granted && this.unsupported.incrementAndGet() == QUIET_ATTEMPTS) {
					logger.warn("This instance runs no jobs or tasks yet, because {}. Until then, only the instances "
							+ "of the earlier release run jobs.", TaskCalls.NOT_UPGRADED);
				}
				this.loop.schedule(() -> {
					this.requesting.set(false);
					this.onChange.run();
				}, (failure == null && granted) ? Duration.ZERO : PAUSE);
			});
	}

	private CompletableFuture<Boolean> grant() {
		Moment sentAt = this.loop.clock().now();
		return this.calls
			.write("The request to grant a lease for tasks",
					Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(this.ttl.toMillis())))
			.thenApplyAsync((reply) -> keep(reply.getLease().getId(), sentAt), this.loop);
	}

	private boolean keep(long id, Moment sentAt) {
		ClusterClient client = this.calls.client();
		Supplier<Duration> trusted = () -> client.limitLockTrust(LockTrust.of(this.ttl));
		LeaseKeeper granted = new LeaseKeeper(id, sentAt,
				new LeaseKeeper.Policy((wallMillis) -> trusted.get().toNanos() / RENEWALS, trusted, false), this.loop,
				(timeout, held) -> client.keepAlive(List.of(id), timeout, held).thenApply((ttls) -> ttls.get(0)),
				(loss) -> changed());
		granted.watchLapses(this::changed);
		granted.revokeAtStop(client.heldLeases());
		this.trustedSinceNanos = this.calls.nanoTime();
		this.keeper = granted;
		// Waiting for the grant may have used up most of the trusted time.
		granted.startNow();
		return true;
	}

	private void changed() {
		this.trustedSinceNanos = this.calls.nanoTime();
		this.onChange.run();
	}

}
