package io.submarine.cluster.metadata;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;

import io.submarine.cluster.ClusterException;
import io.submarine.cluster.internal.client.EngineTimer;
import io.submarine.cluster.internal.client.ReplyReader;
import io.submarine.cluster.internal.concurrent.Moment;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews a lease three times within its time to live. The lease counts as held for its
 * time to live after the last confirmed request was sent. The leader counts from a later
 * moment, when it received the request. So {@link #isHeld()} turns false before the lease
 * ends.
 */
final class HeldLease implements ClusterLease {

	private static final Logger logger = LoggerFactory.getLogger(ClusterLease.class);

	private static final int RENEWALS = 3;

	private static final Duration MIN_TTL = Duration.ofMillis(300);

	private final MetadataCalls calls;

	private final long id;

	private final Duration ttl;

	private final Clock clock;

	// The fields below are guarded by "this".

	private final List<Runnable> lostTasks = new ArrayList<>();

	private State state = State.HELD;

	private Moment confirmedAt;

	private @Nullable Future<?> nextRenewal;

	private HeldLease(MetadataCalls calls, long id, Duration ttl, Clock clock, Moment sentAt) {
		this.calls = calls;
		this.id = id;
		this.ttl = ttl;
		this.clock = clock;
		this.confirmedAt = sentAt;
	}

	static ReplyReader<?, ClusterLease> grant(MetadataCalls calls, Duration ttl, Clock clock) {
		if (ttl.compareTo(MIN_TTL) < 0) {
			throw new IllegalArgumentException(
					"a time to live of %s is too short to be renewed: at least %s".formatted(ttl, MIN_TTL));
		}
		Moment sentAt = clock.now();
		return calls.grant(ttl).map((id) -> {
			HeldLease lease = new HeldLease(calls, id, ttl, clock, sentAt);
			lease.begin();
			return lease;
		});
	}

	private void begin() {
		if (this.calls.client.revokeAtStop(this.id, () -> end(State.CLOSED), () -> end(State.LOST))) {
			scheduleRenewal();
		}
		else {
			var unused = this.calls.revoke(this.id);
			end(State.CLOSED);
		}
	}

	@Override
	public long id() {
		return this.id;
	}

	@Override
	public synchronized boolean isHeld() {
		return this.state == State.HELD && left() > 0;
	}

	@Override
	public void onLost(Runnable task) {
		synchronized (this) {
			if (this.state == State.HELD) {
				this.lostTasks.add(task);
				return;
			}
			if (this.state == State.CLOSED) {
				return;
			}
		}
		run(task);
	}

	private void run(Runnable task) {
		this.calls.client.callbacks().execute(() -> {
			try {
				task.run();
			}
			catch (Throwable ex) {
				logger.error("The task for the end of lease {} failed", this.id, ex);
			}
		});
	}

	@Override
	public void close() {
		if (!end(State.CLOSED)) {
			return;
		}
		try {
			this.calls.revoke(this.id).await();
		}
		catch (ClusterException ex) {
			logger.info("{}. The lease is no longer renewed and ends within {}", ex.getMessage(), this.ttl);
		}
	}

	private Duration period() {
		return this.ttl.dividedBy(RENEWALS);
	}

	private void renew() {
		Moment sentAt = this.clock.now();
		var unused = this.calls.client.keepAlive(List.of(this.id), period()).whenComplete((ttls, failure) -> {
			if (ttls == null) {
				logger.debug("Lease {} was not renewed, trying again", this.id, failure);
			}
			else if (ttls.get(0) == 0) {
				end(State.LOST);
			}
			else {
				synchronized (this) {
					this.confirmedAt = sentAt;
				}
			}
			scheduleRenewal();
		});
	}

	private synchronized void scheduleRenewal() {
		if (this.state == State.HELD) {
			this.nextRenewal = this.clock.schedule(this::renew, period());
		}
	}

	/** Returns false if the lease had ended before. */
	private boolean end(State last) {
		List<Runnable> tasks;
		synchronized (this) {
			if (this.state != State.HELD) {
				return false;
			}
			this.state = last;
			if (this.nextRenewal != null) {
				this.nextRenewal.cancel(false);
			}
			tasks = List.copyOf(this.lostTasks);
			this.lostTasks.clear();
		}
		this.calls.client.forgetLease(this.id);
		if (last == State.LOST) {
			logger.info("Lease {} has ended, and its entries were deleted", this.id);
			tasks.forEach(this::run);
		}
		return true;
	}

	private long left() {
		return this.ttl.toNanos() - this.clock.now().nanosSince(this.confirmedAt);
	}

	private enum State {

		HELD, LOST, CLOSED

	}

	/** The time by which a lease is renewed. */
	interface Clock {

		/** The clocks of this machine, and a timer that no application can block. */
		Clock SYSTEM = new Clock() {

			@Override
			public Moment now() {
				return io.submarine.cluster.internal.concurrent.Clock.SYSTEM.now();
			}

			@Override
			public Future<?> schedule(Runnable task, Duration delay) {
				return EngineTimer.schedule(task, delay);
			}

		};

		Moment now();

		Future<?> schedule(Runnable task, Duration delay);

	}

}
