package io.submarine.cluster.internal.task;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

import org.slf4j.Logger;

import io.submarine.cluster.internal.client.ClusterClient;
import io.submarine.cluster.internal.client.lease.LeaseKeeper;
import io.submarine.cluster.internal.lock.SettlingLock;
import io.submarine.cluster.internal.protocol.TaskKey;
import io.submarine.cluster.internal.protocol.TaskKeys;
import io.submarine.cluster.internal.support.concurrent.Callbacks;
import io.submarine.cluster.internal.support.concurrent.Loggers;
import io.submarine.cluster.internal.support.concurrent.Loop;
import io.submarine.cluster.task.ClusterTasks;

/**
 * Presents the claim of a run as a lock. The lock is in doubt while the worker's lease
 * is. Thread-safe.
 */
final class RunLock implements SettlingLock {

	private static final Logger logger = Loggers.get(ClusterTasks.class);

	private final ClusterClient client;

	private final LeaseKeeper lease;

	private final TaskKey task;

	private final long token;

	/** Completes when the lock is lost, with true, or is released in time, with false. */
	private final CompletableFuture<Boolean> lost = new CompletableFuture<>();

	private final Queue<CompletableFuture<Boolean>> waiting = new ConcurrentLinkedQueue<>();

	private volatile boolean hasCallbacks;

	RunLock(ClusterClient client, LeaseKeeper lease, TaskKey task, long token) {
		this.client = client;
		this.lease = lease;
		this.task = task;
		this.token = token;
	}

	@Override
	public long token() {
		return this.token;
	}

	@Override
	public String key() {
		return TaskKeys.claim(this.lease.id(), this.token);
	}

	@Override
	public boolean isHeld() {
		return !wasLost() && !this.lost.isDone() && this.lease.isHeld();
	}

	@Override
	public boolean wasLost() {
		if (!this.lost.isDone() && !(this.hasCallbacks ? this.lease.isHeld() : this.lease.isAlive())) {
			giveUp("the cluster has not confirmed the heartbeats of this instance in time");
		}
		return this.lost.getNow(false);
	}

	@Override
	public void onLost(Runnable callback) {
		this.hasCallbacks = true;
		var _ = this.lost.thenAcceptAsync(Callbacks.logged((isLost) -> {
			if (isLost) {
				callback.run();
			}
		}), this.client.services());
		review();
	}

	@Override
	public void giveUp(String why) {
		if (this.lost.complete(true)) {
			logger.warn("The run of {} has lost its lock because {}. Another run may overlap it.",
					TaskKeys.describe(this.task), why);
			review();
		}
	}

	/** Ends the lock, as a loss if the run is still in progress. */
	void end(boolean asLoss) {
		this.lost.complete(asLoss || wasLost());
		review();
	}

	/** Reacts to a change of the lease. */
	void review() {
		boolean isLost = wasLost();
		if (this.lost.isDone() || isHeld()) {
			for (var next = this.waiting.poll(); next != null; next = this.waiting.poll()) {
				next.complete(!this.lost.getNow(isLost));
			}
		}
	}

	@Override
	public CompletableFuture<Boolean> whenSettled() {
		CompletableFuture<Boolean> settled = new CompletableFuture<>();
		this.waiting.add(settled);
		review();
		if (settled.isDone()) {
			return settled;
		}
		Loop.Task limit = this.client.scheduler()
			.schedule(
					() -> giveUp(
							"the cluster has not confirmed it within " + SettlingLock.MAX_DOUBT.toSeconds() + " s"),
					SettlingLock.MAX_DOUBT, this.client.ownTasks());
		return settled.whenComplete((held, failure) -> limit.cancel());
	}

	long worker() {
		return this.lease.id();
	}

	@Override
	public void close() {
		// The claim ends with the result of the run.
	}

	@Override
	public String toString() {
		return "lock of %s (token %s)".formatted(TaskKeys.describe(this.task), this.token);
	}

}
