package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.submarine.cluster.internal.concurrent.Loop;
import io.submarine.cluster.lock.LeaderElection;
import io.submarine.cluster.lock.LeadershipEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for a lock again and again, and tells a listener when this process has it. The
 * steps run one at a time on threads for user code. So the lock is released, and asked
 * for again, only when the listener has returned.
 */
final class Election implements LeaderElection {

	private static final Logger logger = LoggerFactory.getLogger(LeaderElection.class);

	private static final String PURPOSE = "election";

	private final String name;

	private final TicketLocks locks;

	private final Loop steps;

	private final Duration pause;

	private final Consumer<LeadershipEvent> listener;

	/**
	 * Written with the lock on "this", so that no leadership begins after a resignation.
	 */
	private volatile boolean candidate;

	private volatile @Nullable HeldLock leadership;

	private volatile @Nullable Waiter waiter;

	private volatile CompletableFuture<?> released = CompletableFuture.completedFuture(true);

	/** Confined to the steps. */
	private @Nullable LeadershipEvent published;

	Election(String name, TicketLocks locks, Loop steps, Duration pause, Consumer<LeadershipEvent> listener) {
		this.name = name;
		this.locks = locks;
		this.steps = steps;
		this.pause = pause;
		this.listener = listener;
	}

	@Override
	public boolean isLeader() {
		return token() != 0;
	}

	@Override
	public long token() {
		HeldLock lock = this.leadership;
		return (lock != null && lock.isHeld()) ? lock.token() : 0;
	}

	@Override
	public Optional<String> key() {
		return Optional.ofNullable(this.leadership).filter(HeldLock::isHeld).map(HeldLock::key);
	}

	@Override
	public Optional<String> leader() {
		if (isLeader()) {
			return Optional.of(this.locks.self());
		}
		// A ticket with the own id is one that was lost, or is of a killed predecessor.
		return Optional.ofNullable(this.waiter)
			.map((waiting) -> waiting.holder)
			.map((ticket) -> Ticket.of(ticket).holder())
			.filter((id) -> !id.equals(this.locks.self()));
	}

	synchronized void join() {
		this.candidate = true;
		this.steps.execute(this::campaign);
	}

	/** Completes when the listener has returned and the lock is released. */
	synchronized CompletableFuture<?> resign() {
		this.candidate = false;
		this.leadership = null;
		Loop.Task warning = this.locks.schedule(() -> logger.warn(
				"This process cannot leave election '{}', because a listener of its LeadershipEvent has not returned"
						+ " for {} ms. Use another thread for long work, and to close the application",
				this.name, this.pause.toMillis()), this.pause);
		return CompletableFuture.runAsync(this::stepDown, this.steps).thenCompose((down) -> {
			warning.cancel();
			return this.released;
		});
	}

	private void campaign() {
		if (!this.candidate || this.waiter != null) {
			return;
		}
		Waiter waiting = this.locks.enqueue(new Waiter(this.name, Waiter.Kind.CANDIDATE, PURPOSE));
		this.waiter = waiting;
		var unused = waiting.answered.thenRunAsync(() -> {
			if (this.published == null && !waiting.result.isDone()) {
				publish(0);
			}
		}, this.steps);
		unused = waiting.result.thenAcceptAsync((lock) -> elected(waiting, lock), this.steps);
	}

	private void elected(Waiter waiting, @Nullable HeldLock lock) {
		synchronized (this) {
			if (lock == null || this.waiter != waiting || !this.candidate) {
				return;
			}
			this.leadership = lock;
		}
		lock.onLost(() -> this.steps.execute(() -> {
			if (this.waiter == waiting) {
				stepDown();
				campaign();
			}
		}));
		if (lock.isHeld()) {
			logger.info("This process leads election '{}', with token {}{}", this.name, lock.token(),
					this.name.startsWith(TicketLocks.JOB_ELECTIONS) ? ", and so runs the scheduled jobs" : "");
			publish(lock.token());
		}
	}

	private void stepDown() {
		Waiter waiting = this.waiter;
		this.waiter = null;
		this.leadership = null;
		if (this.published != null && this.published.leader()) {
			logger.info("This process no longer leads election '{}'", this.name);
			publish(0);
		}
		if (waiting != null) {
			this.released = this.locks.cancel(waiting);
		}
	}

	private void publish(long token) {
		LeadershipEvent event = new LeadershipEvent(this.name, token != 0, token);
		this.published = event;
		try {
			this.listener.accept(event);
		}
		catch (Throwable ex) {
			if (!event.leader()) {
				logger.error("A listener failed on {}. Check that its work has stopped", event, ex);
				return;
			}
			logger.error("A listener failed on {}. This process resigns, and is a candidate again in {} ms", event,
					this.pause.toMillis(), ex);
			stepDown();
			this.steps.schedule(this::campaign, this.pause);
		}
	}

}
