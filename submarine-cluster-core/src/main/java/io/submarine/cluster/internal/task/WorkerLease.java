package io.submarine.cluster.internal.task;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.lease.LeaseKeeper;
import io.submarine.cluster.internal.protocol.Command;
import io.submarine.cluster.internal.protocol.LeaseGrant;
import io.submarine.cluster.internal.protocol.LockTrust;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.internal.support.concurrent.Moment;

/**
 * Obtains and renews the lease that identifies this instance as a worker. The lease is
 * trusted for as long as the lease of the instance's locks. Thread-safe.
 */
final class WorkerLease {

	/** The number of renewals that are sent while the lease is trusted. */
	private static final int RENEWALS = 4;

	private static final Duration PAUSE = Duration.ofMillis(200);

	private final TaskCalls calls;

	private final Duration ttl;

	private final Loop loop;

	private final Runnable onChange;

	private final AtomicBoolean requesting = new AtomicBoolean();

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
		Moment sentAt = this.loop.clock().now();
		var _ = this.calls
			.write("The request to grant a lease for tasks",
					Command.newBuilder().setLeaseGrant(LeaseGrant.newBuilder().setTtlMillis(this.ttl.toMillis())))
			.thenAcceptAsync((reply) -> keep(reply.getLease().getId(), sentAt), this.loop)
			.whenComplete((done, failure) -> this.loop.schedule(() -> {
				this.requesting.set(false);
				this.onChange.run();
			}, (failure == null) ? Duration.ZERO : PAUSE));
	}

	private void keep(long id, Moment sentAt) {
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
	}

	private void changed() {
		this.trustedSinceNanos = this.calls.nanoTime();
		this.onChange.run();
	}

}
