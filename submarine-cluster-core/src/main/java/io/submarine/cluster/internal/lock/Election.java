package io.submarine.cluster.internal.lock;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.lock.LeaderElection;
import io.submarine.cluster.lock.LeadershipEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Implements a leader election by repeatedly queuing for a lock, and notifies a listener
 * when this instance gains or loses that lock.
 * <p>
 * All steps, including the listener calls, run one at a time on one loop. As a result,
 * the lock is released and requested again only after the listener has returned. That
 * loop uses the threads reserved for user code.
 */
final class Election implements LeaderElection {

	private static final Logger logger = Loggers.get(LeaderElection.class);

	private final String name;

	private final LockQueues queues;

	private final Loop steps;

	private final Duration pause;

	private final Consumer<LeadershipEvent> listener;

	/**
	 * Whether this instance is a candidate. Written while synchronized on "this", so that
	 * the instance cannot become the election leader after it has resigned.
	 */
	private volatile boolean candidate;

	private volatile @Nullable HeldLock leadership;

	private volatile @Nullable Waiter waiter;

	private volatile CompletableFuture<?> released = CompletableFuture.completedFuture(true);

	/**
	 * The last event that was published. Accessed only on the {@code steps} loop.
	 */
	private @Nullable LeadershipEvent published;

	Election(String name, LockQueues queues, Loop steps, Duration pause, Consumer<LeadershipEvent> listener) {
		this.name = name;
		this.queues = queues;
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
			return Optional.of(this.queues.self());
		}
		// Ignore a ticket that carries this instance's member ID. This instance is not
		// the leader, so the ticket belongs either to a lost lock or to a killed process
		// that had the same ID.
		return Optional.ofNullable(this.waiter)
			.map((waiting) -> waiting.holder)
			.map((ticket) -> Ticket.of(ticket).holder())
			.filter((id) -> !id.equals(this.queues.self()));
	}

	synchronized void join() {
		this.candidate = true;
		this.steps.execute(this::campaign);
	}

	/**
	 * Withdraws this instance from the election. The returned future completes after the
	 * listener has returned and the lock has been released.
	 */
	synchronized CompletableFuture<?> resign() {
		this.candidate = false;
		this.leadership = null;
		Loop.Task warning = scheduleListenerWarning();
		return CompletableFuture.runAsync(this::stepDown, this.steps).thenCompose((down) -> {
			warning.cancel();
			return this.released;
		});
	}

	private Loop.Task scheduleListenerWarning() {
		return this.queues.lockCalls.loop
			.schedule(
					() -> logger
						.warn("This instance cannot leave election '{}' because a LeadershipEvent listener has not "
								+ "returned after {} ms. Use a separate thread in the listener to perform long-running "
								+ "work or to close the application context.", this.name, this.pause.toMillis()),
					this.pause);
	}

	private void campaign() {
		if (!this.candidate || this.waiter != null) {
			return;
		}
		Waiter waiting = this.queues.enqueue(new Waiter(this.name, Waiter.Kind.CANDIDATE, Ticket.CANDIDACY));
		this.waiter = waiting;
		var _ = waiting.answered.thenRunAsync(Callbacks.logged(() -> {
			if (this.published == null && !waiting.result.isDone()) {
				publish(0);
			}
		}), this.steps);
		var _ = waiting.result.thenAcceptAsync(Callbacks.logged((lock) -> elected(waiting, lock)), this.steps);
	}

	private void elected(Waiter waiting, @Nullable HeldLock lock) {
		synchronized (this) {
			if (lock == null || this.waiter != waiting || !this.candidate) {
				return;
			}
			this.leadership = lock;
		}
		lock.observe(() -> {
			if (this.leadership == lock) {
				// A listener that still handles the election delays the event about the
				// loss.
				Loop.Task warning = scheduleListenerWarning();
				this.steps.execute(warning::cancel);
				this.steps.execute(() -> follow(lock));
			}
		});
		follow(lock);
	}

	/**
	 * Publishes the state of the lock after a change. The listener is told to stop even
	 * if a lapse is already over, because work that has seen {@link #isLeader} return
	 * false needs a new event to start again.
	 */
	private void follow(HeldLock lock) {
		if (this.leadership != lock) {
			return;
		}
		if (lock.wasLost()) {
			stepDown();
			campaign();
			return;
		}
		publishStepDown();
		if (this.leadership == lock && lock.isHeld()) {
			logger.info("This instance is now the leader of election '{}' with fencing token {}", this.name,
					lock.token());
			publish(lock.token());
		}
	}

	private void stepDown() {
		Waiter waiting = this.waiter;
		this.waiter = null;
		this.leadership = null;
		publishStepDown();
		if (waiting != null) {
			this.released = this.queues.cancel(waiting);
		}
	}

	private void publishStepDown() {
		if (this.published != null && this.published.leader()) {
			logger.info("This instance is no longer the leader of election '{}'", this.name);
			publish(0);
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
				logger.error("A listener threw an exception while handling {}. This instance is not the election "
						+ "leader, so check that the listener has stopped any work that only the leader may "
						+ "perform.", event, ex);
				return;
			}
			logger.error("A listener threw an exception while handling {}. This instance resigns as election "
					+ "leader and will become a candidate again in {} ms.", event, this.pause.toMillis(), ex);
			stepDown();
			this.steps.schedule(this::campaign, this.pause);
		}
	}

}
